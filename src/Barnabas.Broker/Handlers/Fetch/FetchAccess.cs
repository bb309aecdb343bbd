using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Authorizes fetches: a consumer must be allowed to read the topic, and a sender with a replica id must be allowed to
/// act as a broker. All partitions of a session are checked with every request.
/// </summary>
internal static class FetchAccess
{
    private const short FirstWithTopicIds = 13;

    private static readonly Permission Read = Permission.Topic(AccessOperation.Read);

    public static AccessRule Rule { get; } =
        AccessRule.InHandler(Read, Permission.Cluster(AccessOperation.ClusterAction));

    /// <summary>False for a replica id that must not be believed.</summary>
    public static bool MayFollow(Request request) =>
        request.Sees(Permission.Cluster(AccessOperation.ClusterAction), Permission.ClusterName);

    /// <summary>Replaces denied items by errors that say nothing about their partitions.</summary>
    public static void Check(Request request, Span<FetchItem> items)
    {
        ErrorCode error = !request.IsFromFollower || request.AllowsOnCluster(AccessOperation.ClusterAction)
            ? ErrorCode.None
            : Read.Error;
        for (int i = 0; i < items.Length; i++)
        {
            ref FetchItem item = ref items[i];
            if (!request.IsFromFollower && (i == 0 || !item.IsOfSameTopic(in items[i - 1])))
            {
                error = ErrorOfTopic(request, in item);
            }

            if (error != ErrorCode.None)
            {
                (item.Partition, item.Elsewhere, item.Error) = (null, null, error);
            }
        }
    }

    private static ErrorCode ErrorOfTopic(Request request, in FetchItem item)
    {
        if (item.Partition?.Topic is { } local)
        {
            return request.Allows(Read, local.NameUtf8.Span) ? ErrorCode.None : Read.Error;
        }

        Uuid? id = request.Version >= FirstWithTopicIds ? item.Key.TopicId : null;
        return request.ErrorOfTopic(AccessOperation.Read, item.Key.Topic, id);
    }
}
