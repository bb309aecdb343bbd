using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

public sealed class ShareSessionTests
{
    private static readonly ShareConsumerOptions Options = new() { BootstrapServers = "a:1", GroupId = "g" };
    private static readonly TopicIdPartition First = new(new Uuid(1, 1), 0);
    private static readonly TopicIdPartition Second = new(new Uuid(1, 1), 1);

    private readonly ShareSession _session = new("g", "m");

    [Fact]
    public void A_request_contains_only_changes_and_merges_adjacent_offsets()
    {
        Assert.Equal([0, 1], Partitions(Fetch(First, Second)));
        _session.OnResponse();
        Assert.Empty(Fetch(First, Second).Topics);
        _session.OnResponse();

        Acknowledge(First, Acknowledgement.Accept, 3, 4, 5, 7);
        Acknowledge(First, Acknowledgement.Reject, 6);
        ShareFetchRequest request = Fetch(First);
        Assert.Equal(2, request.ShareSessionEpoch);
        Assert.Equal([1], request.ForgottenTopicsData.Single().Partitions);
        Assert.Equal(
            [(3, 5, 1), (6, 6, 3), (7, 7, 1)],
            request.Topics.Single().Partitions.Single().AcknowledgementBatches.Select(
                static batch => ((int)batch.FirstOffset, (int)batch.LastOffset, (int)batch.AcknowledgeTypes.Single())));
    }

    [Fact]
    public void Sent_acknowledgements_are_known_until_the_next_request()
    {
        Fetch(First);
        _session.OnResponse();
        Acknowledge(First, Acknowledgement.Accept, 1);
        _session.AddGap(First, 2);
        Fetch(First);
        Acknowledge(First, Acknowledgement.Accept, 3);
        _session.OnResponse();
        Assert.Equal([new Offset(1)], _session.SentFor(First));
        Assert.Empty(_session.SentFor(Second));
    }

    [Fact]
    public void Ending_a_session_returns_the_unconfirmed_acknowledgements()
    {
        Fetch(First);
        _session.OnResponse();
        Acknowledge(First, Acknowledgement.Accept, 1);
        Fetch(First);
        Acknowledge(Second, Acknowledgement.Release, 9);
        Assert.Equal(
            [(First, 1L), (Second, 9L)],
            _session.End().Select(static lost => (lost.Partition, lost.Offsets.Single().Value)));
        Assert.False(_session.IsOpen);
        Assert.Empty(_session.End());
    }

    [Fact]
    public void Ending_a_session_does_not_return_acknowledgements_that_were_answered()
    {
        Acknowledge(First, Acknowledgement.Accept, 1);
        Fetch(First);
        _session.OnResponse();
        Assert.Empty(_session.End());
    }

    /// <summary>The acknowledgement makes the broker add the partition to the session again.</summary>
    [Fact]
    public void A_lost_partition_is_forgotten_again_after_a_late_acknowledgement()
    {
        Fetch(First);
        _session.OnResponse();
        Assert.Single(Fetch().ForgottenTopicsData);
        _session.OnResponse();
        Acknowledge(First, Acknowledgement.Accept, 1);
        ShareFetchRequest late = Fetch();
        Assert.Equal([0], Partitions(late));
        Assert.Equal([0], late.ForgottenTopicsData.Single().Partitions);
    }

    private static IEnumerable<int> Partitions(ShareFetchRequest request) =>
        request.Topics.SelectMany(static topic => topic.Partitions)
            .Select(static partition => partition.PartitionIndex);

    private void Acknowledge(TopicIdPartition partition, Acknowledgement fate, params int[] offsets) =>
        Array.ForEach(offsets, offset => _session.Acknowledge(partition, offset, fate));

    private ShareFetchRequest Fetch(params TopicIdPartition[] wanted) =>
        _session.Fetch(wanted, Options, recordsMax: 10, ShareAcquireMode.BatchOptimized);
}
