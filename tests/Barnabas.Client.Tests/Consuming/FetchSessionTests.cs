using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

public sealed class FetchSessionTests
{
    private static readonly ConsumerOptions Options = new() { BootstrapServers = ClosedPort.Address };

    private readonly FetchSession _session = new();
    private readonly ClusterSnapshot _cluster = ClusterSnapshot.Empty.Merge(new MetadataResponse
    {
        Topics =
        {
            new MetadataResponse.MetadataResponseTopic { Name = "a", TopicId = new Uuid(1, 1) },
            new MetadataResponse.MetadataResponseTopic { Name = "b", TopicId = new Uuid(2, 2) },
        },
    });

    [Fact]
    public void After_the_first_request_only_changes_are_sent()
    {
        FetchRequest first = Next(("a", 0, 5), ("a", 1, 7), ("b", 0, 0));
        Assert.Equal((0, 0), (first.SessionId, first.SessionEpoch));
        Assert.Equal(["a-0@5", "a-1@7", "b-0@0"], Asked(first));
        Assert.True(_session.OnResponse(new FetchResponse { SessionId = 9 }));

        FetchRequest second = Next(("a", 0, 6), ("a", 1, 7));
        Assert.Equal((9, 1), (second.SessionId, second.SessionEpoch));
        Assert.Equal(["a-0@6"], Asked(second));
        Assert.Equal(["b-0"], Forgotten(second));
        Assert.True(_session.OnResponse(new FetchResponse { SessionId = 9 }));

        FetchRequest third = Next(("a", 0, 6), ("a", 1, 7));
        Assert.Equal((9, 2), (third.SessionId, third.SessionEpoch));
        Assert.Empty(third.Topics);
        Assert.Empty(third.ForgottenTopicsData);
    }

    [Theory]
    [InlineData(ErrorCode.FetchSessionIdNotFound, 0)]
    [InlineData(ErrorCode.InvalidFetchSessionEpoch, 9)]
    public void After_a_session_error_the_next_request_opens_a_new_session(ErrorCode error, int id)
    {
        Next(("a", 0, 5));
        _session.OnResponse(new FetchResponse { SessionId = 9 });
        Next(("a", 0, 6));
        Assert.False(_session.OnResponse(new FetchResponse { ErrorCode = (short)error }));
        FetchRequest request = Next(("a", 0, 6));
        Assert.Equal((id, 0), (request.SessionId, request.SessionEpoch));
        Assert.Equal(["a-0@6"], Asked(request));
        Assert.Empty(request.ForgottenTopicsData);
    }

    [Fact]
    public void Without_a_session_every_request_is_a_full_one()
    {
        Next(("a", 0, 5));
        _session.OnResponse(new FetchResponse());
        Assert.Equal(["a-0@5"], Asked(Next(("a", 0, 5))));
        _session.OnResponse(new FetchResponse { SessionId = 9 });
        _session.Reset();
        Assert.Equal(["a-0@5"], Asked(Next(("a", 0, 5))));
    }

    [Fact]
    public void A_topic_without_an_id_ends_the_session_of_those_with_one()
    {
        (FetchRequest _, short highest) = _session.Next(Plan([("a", 0, 5)]), _cluster, Options, 16);
        Assert.Equal(16, highest);
        _session.OnResponse(new FetchResponse { SessionId = 9 });
        (FetchRequest request, highest) = _session.Next(
            Plan([("a", 0, 5), ("old", 0, 1)]), _cluster, Options, 16);
        Assert.Equal((12, 9, 0), (highest, request.SessionId, request.SessionEpoch));
        Assert.Equal(["a-0@5", "old-0@1"], Asked(request));
    }

    [Theory]
    [InlineData(11, -1, "r")]
    [InlineData(12, 2, "")]
    public void Only_later_brokers_check_the_last_epoch(short version, int epoch, string rack)
    {
        FetchRequest request = _session.Next(
            Plan([("a", 0, 5)]), _cluster, Options with { Rack = "r" }, version).Request;
        Assert.Equal(epoch, request.Topics.Single().Partitions.Single().LastFetchedEpoch);
        Assert.Equal(rack, request.RackId);
    }

    private FetchRequest Next(params (string Topic, int Partition, long Offset)[] wanted) =>
        _session.Next(Plan(wanted), _cluster, Options, 16).Request;

    private static FetchPlan Plan((string Topic, int Partition, long Offset)[] wanted)
    {
        FetchPlan plan = new(1);
        foreach ((string topic, int partition, long offset) in wanted)
        {
            plan.Partitions.Add(new PlannedFetch(
                new PartitionState(new TopicPartition(topic, partition)), offset, 3, new LeaderEpoch(2)));
        }

        return plan;
    }

    private static IEnumerable<string> Asked(FetchRequest request) => request.Topics.SelectMany(static topic =>
        topic.Partitions.Select(partition => $"{topic.Topic}-{partition.Partition}@{partition.FetchOffset}"));

    private static IEnumerable<string> Forgotten(FetchRequest request) => request.ForgottenTopicsData
        .SelectMany(static topic => topic.Partitions.Select(partition => $"{topic.Topic}-{partition}"));
}
