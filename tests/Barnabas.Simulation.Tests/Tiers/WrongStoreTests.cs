using Barnabas.Protocol;
using Barnabas.Tiering.Tests;

namespace Barnabas.Simulation.Tests;

/// <summary>Brokers that see an empty mount point, another bucket, or a store that lacks a segment.</summary>
public sealed class WrongStoreTests : IDisposable
{
    private readonly TieredRig _rig = new();
    private readonly SimulatedObjectStore _other;

    public WrongStoreTests() => _other = new(_rig.Nodes.World);

    public void Dispose() => _other.Dispose();

    [Theory]
    [InlineData(4, 1, ".log")]
    [InlineData(1, 1, ".log")]
    [InlineData(6, 6, ".log")]
    [InlineData(6, 4, "")]
    public void Unreadable_segments_are_named_and_do_not_stop_the_uploads(int segments, int unreadable, string suffix)
    {
        _rig.Produce(3 * segments);
        _rig.AwaitTiered();
        string last = _rig.Objects.Last(static key => key.EndsWith(".log", StringComparison.Ordinal));
        _rig.Bucket.Unreadable.UnionWith(
            _rig.Objects.TakeLast(3 * unreadable).Where(key => key.EndsWith(suffix, StringComparison.Ordinal)));
        _rig.Pass(10);
        _rig.Produce(6);
        _rig.Pass(30);

        Assert.Equal(segments + 2, _rig.RemoteSegments);
        Assert.True(_rig.Nodes.HasSaid(2, last), _rig.Nodes.ToString());
    }

    [Fact]
    public void Errors_do_not_confirm_an_empty_store_and_the_finding_names_the_objects_and_a_way_out()
    {
        _rig.Produce(3);
        _rig.AwaitTiered();
        string key = _rig.Objects.Single(static key => key.EndsWith(".log", StringComparison.Ordinal));
        _rig.Bucket.Unreadable.UnionWith(_rig.Objects);
        _rig.Bucket.Contents.Clear();
        _rig.Pass(10);
        _rig.Produce(6);
        _rig.Pass(30);
        Assert.Empty(_rig.Objects);

        DescribeClusterRequest request = new() { IncludeReasons = true };
        string advice = _rig.Nodes.Ask<DescribeClusterResponse>(2, request, 2).Reasons
            .Single(static reason => reason.Code == ReasonCodes.RemoteStoreFailing).Detail!;
        Assert.Contains(key, advice);
        _rig.Bucket.Contents[advice.Split(' ').Single(static word => word.EndsWith("/confirmed"))] = [];
        _rig.AwaitTiered();
    }

    [Theory]
    [InlineData(0, "shows no sign that these brokers use it too: 1, 2")]
    [InlineData(6, "lacks most of the latest remote segments")]
    public void A_leader_with_a_store_of_its_own_neither_uploads_nor_deletes(int tiered, string message)
    {
        _rig.Produce(tiered);
        _rig.AwaitTiered();
        Restart(_other, 3);
        _rig.FailOver();
        Restart(_rig.Bucket, 2);
        _rig.Produce(6);
        _rig.Pass(20);

        Assert.Equal((tiered, tiered), LocalStarts());
        Assert.StartsWith("clusters/", Assert.Single(_other.Contents).Key, StringComparison.Ordinal);
        Assert.True(_rig.Nodes.HasSaid(3, message), _rig.Nodes.ToString());
        Restart(_rig.Bucket, 3);
        _rig.AwaitTiered();
        Assert.Equal(TieredRig.Range(0, tiered + 6), _rig.ReadAll());
    }

    [Theory]
    [InlineData(11)]
    [InlineData(13)]
    [InlineData(15)]
    public void A_store_that_is_empty_after_an_outage_gets_no_uploads(int seconds)
    {
        _rig.Produce(6);
        _rig.AwaitTiered();
        _rig.Bucket.IsDown = true;
        _rig.Pass(seconds);
        _rig.Produce(12);
        _rig.Bucket.Contents.Clear();
        _rig.Bucket.IsDown = false;
        _rig.Pass(30);

        Assert.Empty(_rig.Objects);
        Assert.Equal((6, 6), LocalStarts());
    }

    [Theory]
    [InlineData(6, 0)]
    [InlineData(6, 2)]
    public void Uploads_into_a_store_that_was_exchanged_between_two_checks_do_not_count(int tiered, int seconds)
    {
        _rig.Produce(tiered);
        _rig.AwaitTiered();
        _rig.Pass(seconds);
        var real = _rig.Bucket.Contents.ToList();
        _rig.Bucket.Contents.Clear();
        _rig.Produce(12);
        _rig.Pass(30);

        Assert.Equal((tiered, tiered), LocalStarts());
        _rig.Bucket.Contents.Clear();
        real.ForEach(entry => _rig.Bucket.Contents[entry.Key] = entry.Value);
        _rig.AwaitTiered();
        Assert.Equal(TieredRig.Range(0, tiered + 12), _rig.ReadAll());
    }

    [Fact]
    public void A_follower_with_a_store_of_its_own_keeps_its_segments_and_stops_no_upload()
    {
        Restart(_other, 3);
        _rig.Produce(6);
        _rig.Pass(20);

        Assert.Equal((6, 0), LocalStarts());
    }

    [Fact]
    public void A_shared_store_without_the_segments_is_used_only_when_the_operator_confirms_it()
    {
        _rig.Produce(6);
        _rig.AwaitTiered();
        Restart(_other, 1, 2, 3);
        _rig.Produce(3);
        _rig.Pass(20);
        Assert.Equal((6, 6), LocalStarts());

        string advice = _rig.Nodes[2].Events.Last(static line => line.Contains("the empty object"));
        _other.Contents[advice.Split(' ').Single(static word => word.EndsWith("/confirmed"))] = [];

        _rig.AwaitTiered();
        Assert.Equal(231, _rig.Fetch(6)[0].Records!.Value.Length);
    }

    [Fact]
    public void A_leader_with_a_store_of_its_own_leaves_no_expired_objects_behind()
    {
        _rig.Produce(6);
        _rig.AwaitTiered();
        Restart(_other, 3);
        _rig.FailOver();
        _rig.Alter("retention.ms=100");
        _rig.Pass(10);

        Restart(_rig.Bucket, 2, 3);

        _rig.Await(() => _rig.Objects.Count == 0);
    }

    [Fact]
    public void A_replica_keeps_a_segment_whose_copy_is_missing_even_when_it_falls_behind()
    {
        _rig.Produce(15);
        _rig.AwaitTiered();
        _rig.Nodes[3].Node.BlockAll("tiering", TimeSpan.FromSeconds(8));
        _rig.Produce(3);
        _rig.Await(() => _rig.Log(2).SizeInBytes == 0);
        string key = _rig.Objects.Last(static key => key.EndsWith(".log", StringComparison.Ordinal));
        _rig.Bucket.Contents.Remove(key, out byte[]? copy);
        _rig.Pass(15);
        Assert.Equal((18, 15), LocalStarts());
        Assert.True(_rig.Nodes.HasSaid(3, $"No object {key}"));

        _rig.Nodes.Kill(3);
        _rig.Produce(3);
        _rig.AwaitTiered();
        _rig.Nodes.Run(3);
        _rig.Pass(10);
        Assert.Equal((21, 15), LocalStarts());

        _rig.Bucket.Contents[key] = copy!;
        _rig.Await(() => _rig.State.Isr.Length == 2);
        Assert.Equal(TieredRig.Range(0, 21), _rig.ReadAll());
    }

    private (long, long) LocalStarts() => (_rig.Log(2).Local.Start.Value, _rig.Log(3).Local.Start.Value);

    private void Restart(SimulatedObjectStore store, params int[] ids)
    {
        foreach (int id in ids)
        {
            Assert.True(!_rig.Nodes[id].Node.IsRunning || _rig.Nodes[id].Close(OperatedNodes.Patience));
            _rig.Nodes[id].Bucket = store;
            _rig.Nodes.Run(id);
            _rig.Await(() => _rig.State.Isr.Length == 2);
        }
    }
}
