using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

/// <summary>A log with two records of epoch 4, of which one is known to be committed.</summary>
public sealed class LastEpochTests
{
    private readonly TestLog _test = new();
    private readonly PartitionLog _log;

    public LastEpochTests()
    {
        _log = _test.Open();
        _log.Append(TestLog.Batch(), epoch: 4);
        _log.Append(TestLog.Batch(), epoch: 4);
        _log.UpdateHighWatermark(new Offset(1));
    }

    [Fact]
    public void A_leader_that_may_commit_old_records_over_those_of_an_epoch_in_between_remembers_its_epoch()
    {
        _log.BeginEpoch(new LeaderEpoch(6));

        Assert.Equal(new EpochEntry(new LeaderEpoch(6), new Offset(2)), _test.Restart().Open().FindLastEpoch());
    }

    [Fact]
    public void That_epoch_does_not_count_for_a_log_that_has_changed()
    {
        _log.BeginEpoch(new LeaderEpoch(6));
        _log.TruncateTo(new Offset(1), TestLog.Now);

        Assert.Equal(new EpochEntry(new LeaderEpoch(4), Offset.Zero), _log.FindLastEpoch());
    }

    [Fact]
    public void A_usual_failover_writes_nothing()
    {
        _log.BeginEpoch(new LeaderEpoch(5));

        Assert.DoesNotContain(LedEpochFile.Name, _test.Disk.List(_log.Identity.Directory));
    }
}
