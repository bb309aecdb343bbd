using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

public sealed class FileNameCaseTests
{
    [Fact]
    public void A_topic_waits_for_the_folder_of_another_spelling_and_leaves_it_alone()
    {
        var test = new TestLog(disk: new ReopeningDisk(new WindowsDisk(new SimulatedDisk(1))));
        PartitionLog lower = test.Open();
        lower.Append(TestLog.Batch(records: 3));
        LogOpenResult OpenUpper() => test.Directory.Open(new("Orders", 0), new Uuid(77, 77), test.Config, 0);

        Assert.True(OpenUpper() is { Log: null, IsTransient: true });
        Assert.Null(test.Directory.OfflineReason);
        Assert.Contains("orders-0", test.Disk.List(TestLog.Root));

        test.Directory.Delete([lower.Partition], 0);
        Assert.Equal(Offset.Zero, OpenUpper().Log!.LogEndOffset);
    }
}
