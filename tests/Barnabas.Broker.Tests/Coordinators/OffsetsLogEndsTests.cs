using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

public sealed class OffsetsLogEndsTests
{
    [Theory]
    [InlineData(1, 10)]
    [InlineData(2, 10)]
    [InlineData(3, 20)]
    [InlineData(4, 20)]
    [InlineData(5, 30)]
    public void Records_of_the_known_epoch_and_of_later_ones_do_not_count(int known, long end)
    {
        EpochEntry[] entries = [new(new LeaderEpoch(2), new Offset(10)), new(new LeaderEpoch(4), new Offset(20))];

        Assert.Equal(end, OffsetsLogEnds.Before(new LeaderEpoch(known), entries, new Offset(30)).Value);
    }

    [Fact]
    public void Without_epochs_no_record_counts() =>
        Assert.Equal(Offset.Zero, OffsetsLogEnds.Before(new LeaderEpoch(5), [], new Offset(30)));
}
