using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>The requests that share consumers send to the leaders of partitions.</summary>
internal sealed class ShareDeliveryCases(AclCluster cluster)
{
    // The fetches name a partition that does not exist, so that they load no state.
    public IEnumerable<ApiCase> All =>
    [
        new("ShareFetch", _ =>
            Fetch([new() { TopicId = cluster.TopicId, Partitions = [new() { PartitionIndex = 9 }] }])),
        new("ShareAcknowledge", _ => new ShareAcknowledgeRequest
        {
            GroupId = "g",
            MemberId = "m",
            ShareSessionEpoch = 1,
            Topics = [new() { TopicId = cluster.TopicId, Partitions = [new()] }],
        })
        {
            Prepare = () => cluster.Admin.Ask<ShareFetchResponse>(Fetch([]), 1),
        },
    ];

    private static ShareFetchRequest Fetch(List<ShareFetchRequest.FetchTopic> topics) =>
        new() { GroupId = "g", MemberId = "m", MaxRecords = 1, Topics = topics };
}
