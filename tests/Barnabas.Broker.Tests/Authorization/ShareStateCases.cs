using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>The requests that brokers send to the share coordinator.</summary>
internal static class ShareStateCases
{
    private static readonly Uuid Topic = new(1, 2);

    public static IEnumerable<ApiCase> All =>
    [
        // With a valid key, the first request would create the topic, and so change the later responses.
        new("FindCoordinator of a share partition", static _ =>
            new FindCoordinatorRequest { KeyType = 2, CoordinatorKeys = ["g"] })
        {
            FirstVersion = 6,
        },
        new("InitializeShareGroupState", static _ => new InitializeShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = Topic, Partitions = [new()] }],
        }),
        new("ReadShareGroupState", static _ => new ReadShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = Topic, Partitions = [new()] }],
        }),
        new("WriteShareGroupState", static _ => new WriteShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = Topic, Partitions = [new()] }],
        }),
        new("DeleteShareGroupState", static _ => new DeleteShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = Topic, Partitions = [new()] }],
        }),
        new("ReadShareGroupStateSummary", static _ => new ReadShareGroupStateSummaryRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = Topic, Partitions = [new()] }],
        }),
    ];
}
