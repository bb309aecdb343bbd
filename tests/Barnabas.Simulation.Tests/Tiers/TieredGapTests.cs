using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>Broker 2 leads, and has lost the file with offsets 3 to 5 of ten before anything was uploaded.</summary>
public sealed class TieredGapTests
{
    private readonly TieredRig _rig = new("", 1, ("remote.log.copy.disable", "true"), ("local.retention.ms", "-2"));
    private string _folder = "";
    private byte[] _lost = [];

    private SimulatedDisk Disk => _rig.Nodes[2].Node.Disk;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Files_that_are_put_back_are_uploaded(bool wasCompacted)
    {
        StopAtGap([2], wasCompacted);
        WhileStopped(() => PutBack(3));

        AssertTiered(TieredRig.Range(0, 10));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_complete_replica_keeps_the_records_and_uploads_them(bool wasCompacted)
    {
        StopAtGap([2, 3], wasCompacted);
        _rig.FailOver();
        _rig.Nodes.Run(2);

        AssertTiered(TieredRig.Range(0, 10));
    }

    [Fact]
    public void Uploads_continue_after_delete_records()
    {
        StopAtGap([2]);
        DeleteRecordsRequest request = new() { TimeoutMs = 5000, Topics = [new() { Name = "t" }] };
        request.Topics[0].Partitions.Add(new() { Offset = 6 });
        Assert.Equal(0, _rig.Nodes.Ask<DeleteRecordsResponse>(2, request, 2).Topics[0].Partitions[0].ErrorCode);

        AssertTiered(TieredRig.Range(6, 10));
    }

    [Theory]
    [InlineData("retention.ms=20000", "retention.ms=-1")]
    [InlineData("retention.bytes=250", "retention.bytes=-1")]
    public void Total_retention_passes_the_gap(string limit, string noLimit)
    {
        StopAtGap([2]);
        _rig.Alter(limit);
        _rig.Await(() => !_rig.Log(2).HasGap);
        _rig.AwaitTiered();
        _rig.Alter(noLimit);
        _rig.Produce(3);

        int start = (int)_rig.List(-2);
        Assert.InRange(start, 6, limit.Contains("bytes") ? 6 : 10);
        AssertTiered(TieredRig.Range(start, 13));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Total_retention_keeps_younger_records_of_the_gap_that_are_in_the_store(bool areLaterOnesOld)
    {
        Assign([2]);
        long old = _rig.Nodes.Time.UnixMilliseconds - 3_500_000;
        _rig.Produce(3, timestamp: old);
        _rig.Produce(3);
        _rig.Produce(3, timestamp: areLaterOnesOld ? old : null);
        _rig.Produce(1);
        _rig.Alter("remote.log.copy.disable=false retention.ms=3600000");
        _rig.Await(() => _rig.RemoteSegments == 3);
        _folder = _rig.Log(2).Identity.Directory;
        Assert.True(_rig.Nodes[3].Close(OperatedNodes.Patience));
        _rig.Pass(5);

        WhileStopped(() =>
        {
            Disk.DeleteFile(PathOf(3, "log"));
            _rig.Pass(200);
        });
        _rig.Nodes.Run(3);
        _rig.Pass(30);

        Assert.Equal(TieredRig.Range(3, 10), _rig.ReadAll());
    }

    [Fact]
    public void A_follower_does_not_pass_its_gap_before_the_leader()
    {
        StopAtGap([2, 3]);
        _rig.Bucket.IsDown = true;
        _rig.FailOver();
        _rig.Nodes.Run(2);
        _rig.Alter("retention.ms=20000");
        _rig.Pass(30);

        Assert.Equal((3, 0L, 0L), (_rig.Leader, _rig.Log(3).LogStartOffset.Value, _rig.Log(2).LogStartOffset.Value));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_uploads_retention_keeps_younger_records_of_the_gap(bool areLaterOnesOld)
    {
        Assign([2]);
        long old = _rig.Nodes.Time.UnixMilliseconds - 3_500_000;
        _rig.Produce(3, timestamp: old);
        _rig.Produce(3);
        _rig.Produce(3, timestamp: areLaterOnesOld ? old : null);
        _rig.Produce(1);
        UploadThreeSegments();
        Lose(3);
        _rig.Alter("retention.ms=3000000");
        _rig.Pass(30);
        Assert.Equal((3L, 2), (_rig.List(-2), _rig.RemoteSegments));

        _rig.Bucket.IsDown = true;
        WhileStopped(static () => { });
        _rig.Pass(30);
        _rig.Bucket.IsDown = false;
        _rig.Alter("remote.log.copy.disable=false");
        _rig.Await(() => !_rig.Log(2).HasGap);
        Assert.Equal(TieredRig.Range(3, 10), _rig.ReadAll());
    }

    [Fact]
    public void Without_uploads_a_follower_passes_its_gap_with_the_leader()
    {
        _rig.Produce(3, timestamp: _rig.Nodes.Time.UnixMilliseconds - 3_500_000);
        _rig.Produce(7);
        Lose(3);
        _rig.Alter("retention.ms=3000000");
        _rig.Pass(30);
        Assert.Equal((3, 3L, 3L), (_rig.Leader, _rig.Log(3).LogStartOffset.Value, _rig.Log(2).LogStartOffset.Value));

        _rig.Alter("retention.ms=1000");
        _rig.AwaitTiered();
    }

    [Theory]
    [InlineData("retention.ms=20000", false)]
    [InlineData("retention.ms=20000", true)]
    [InlineData("retention.bytes=250", false)]
    [InlineData("retention.bytes=250", true)]
    public void Without_uploads_retention_goes_on_after_the_gap(string limit, bool isUploaded)
    {
        Assign([2]);
        _rig.Produce(10);
        if (isUploaded)
        {
            UploadThreeSegments();
        }

        Lose(3);
        _rig.Bucket.IsDown = true;
        _rig.Alter(limit);
        _rig.Produce(6);
        _rig.Pass(60);

        int start = limit.Contains("bytes") ? 12 : 16;
        Assert.Equal(start, _rig.Log(2).FirstSegmentBase.Value);
        Assert.Equal(TieredRig.Range(start, 16), _rig.ReadAll());
    }

    [Fact]
    public void The_advice_says_what_delete_records_deletes()
    {
        StopAtGap([2]);

        Assert.Contains(Details(), static detail => detail.Contains("compacted earlier")
            && detail.Contains("deletes all records below its offset, on all replicas, in remote storage"));
    }

    [Fact]
    public void A_file_that_was_copied_in_before_uploaded_records_is_to_be_taken_out()
    {
        Assign([2]);
        _rig.Alter("remote.log.copy.disable=false local.retention.ms=1");
        _rig.Produce(3);
        _rig.AwaitTiered();
        _rig.Alter("remote.log.copy.disable=true local.retention.ms=-2");
        _rig.Produce(10);
        _folder = _rig.Log(2).Identity.Directory;
        WhileStopped(() => TakeOut(3));
        _rig.Alter("remote.log.copy.disable=false local.retention.ms=1");
        _rig.AwaitTiered();
        WhileStopped(() => PutBack(3));
        _rig.Pass(45);

        string advice = Assert.Single(Details(), static detail => detail.Contains("offsets 6 to 12 are missing"));
        Assert.Contains("but they were uploaded. If a file was copied in", advice);
        Assert.DoesNotContain("delete-records", advice);

        WhileStopped(() => TakeOut(3));
        _rig.Pass(5);
        Assert.False(_rig.Log(2).HasGap);
        Assert.Equal(0, _rig.Fetch(6)[0].ErrorCode);
    }

    [Fact]
    public void A_gap_that_is_declared_to_be_from_compaction_is_uploaded()
    {
        StopAtGap([2]);
        WhileStopped(() =>
        {
            Disk.DeleteFile(PathOf(6, "gap"));
            Disk.Open(PathOf(6, "compacted"), FileOpening.CreateOrKeep).Dispose();
        });

        AssertTiered([0, 1, 2, 6, 7, 8, 9]);
    }

    [Fact]
    public void A_known_gap_within_a_segment_stops_uploads_too()
    {
        // A copy has the gap within a segment. A move between directories also gives it the marker.
        StopAtGap([2]);
        _rig.Alter("local.retention.ms=-2 remote.log.copy.disable=true");
        Assign([2, 3]);
        _rig.Await(() => _rig.State.Isr.Length == 2);
        string copy = _rig.Log(3).Identity.Directory;
        Assert.True(_rig.Nodes[3].Close(OperatedNodes.Patience));
        _rig.Nodes[3].Node.Disk.Open($"{copy}/{6:D20}.gap", FileOpening.CreateOrKeep).Dispose();
        _rig.Nodes.Run(3);
        _rig.Pass(5);
        _rig.Await(() => _rig.State.Isr.Length == 2);
        _rig.FailOver();
        _rig.Alter("remote.log.copy.disable=false local.retention.ms=1");
        _rig.Pass(10);

        Assert.True(_rig.Log(3).HasGap);
        Assert.InRange(_rig.Log(3).Local.CopiedEnd.Value, 0, 3);
    }

    private void Assign(int[] replicas)
    {
        AlterPartitionReassignmentsRequest move = new() { TimeoutMs = 5000 };
        move.Topics.Add(new() { Name = "t", Partitions = [new() { Replicas = [.. replicas] }] });
        Assert.Equal(0, _rig.Nodes.Ask<AlterPartitionReassignmentsResponse>(1, move, 0).ErrorCode);
    }

    private void StopAtGap(int[] replicas, bool wasCompacted = false)
    {
        Assign(replicas);
        _rig.Produce(10);
        _folder = _rig.Log(2).Identity.Directory;
        WhileStopped(() =>
        {
            TakeOut(3);
            if (wasCompacted)
            {
                Disk.Open(PathOf(10, "compacted"), FileOpening.CreateOrKeep).Dispose();
            }
        });
        if (_rig.Leader != 2)
        {
            _rig.Await(() => _rig.State.Isr.Length == 2);
            _rig.FailOver();
            _rig.Nodes.Run(3);
        }

        _rig.Alter("remote.log.copy.disable=false local.retention.ms=1");
        _rig.Pass(45);

        Assert.Equal((2, 0, 0L), (_rig.Leader, _rig.RemoteSegments, _rig.Log(2).Local.Start.Value));
        Assert.True(_rig.Log(2).HasGap);
        Assert.Contains(Details(), static detail => detail.Contains("are missing. Put the files back"));
    }

    private IEnumerable<string> Details() => _rig.Nodes
        .Ask<DescribeClusterResponse>(2, new DescribeClusterRequest { IncludeReasons = true }, 2).Reasons
        .Select(static reason => reason.Detail).OfType<string>();

    private void UploadThreeSegments()
    {
        _rig.Alter("remote.log.copy.disable=false");
        _rig.Await(() => _rig.Log(2).Local.CopiedEnd.Value == 9);
        _rig.Alter("remote.log.copy.disable=true");
    }

    private void Lose(int segment)
    {
        _folder = _rig.Log(2).Identity.Directory;
        WhileStopped(() => TakeOut(segment));
        Assert.True(_rig.Log(2).HasGap);
    }

    private void TakeOut(int segment)
    {
        using (IDiskFile file = Disk.Open(PathOf(segment, "log"), FileOpening.Read))
        {
            _lost = new byte[file.Length];
            file.Read(_lost, 0);
        }

        Disk.DeleteFile(PathOf(segment, "log"));
    }

    private void PutBack(int segment)
    {
        using IDiskFile file = Disk.Open(PathOf(segment, "log"), FileOpening.CreateOrKeep);
        file.Write(_lost, 0);
    }

    private void WhileStopped(Action change)
    {
        Assert.True(_rig.Nodes[2].Close(OperatedNodes.Patience));
        change();
        _rig.Nodes.Run(2);
        _rig.Pass(2);
    }

    private void AssertTiered(long[] values)
    {
        _rig.AwaitTiered();
        Assert.False(_rig.Log(2).HasGap);
        Assert.Equal(values, _rig.ReadAll());
    }

    private string PathOf(int offset, string kind) => $"{_folder}/{offset:D20}.{kind}";
}
