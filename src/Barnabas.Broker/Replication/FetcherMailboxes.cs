using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Where the fetchers of a broker do what would block a reactor.</summary>
/// <param name="Repairs">For truncations.</param>
/// <param name="Appends">For <see cref="BulkAppend"/> and <see cref="FollowerFlush"/>.</param>
internal sealed record FetcherMailboxes(IMailbox Repairs, IMailbox Appends, TopicIdSyncs TopicIds)
{
    /// <summary>Runs the repairs that need remote storage; null without it.</summary>
    public TieredStorage? Tiering { get; init; }

    /// <summary>Each fetcher has one response at a time, so this many leaders are copied from in parallel.</summary>
    private const int AppendThreads = 4;

    public static FetcherMailboxes Create(IScheduler scheduler, TopicIdSyncs topicIds) => new(
        scheduler.CreateBlockingMailbox("log-repairs", threads: 1),
        scheduler.CreateBlockingMailbox("replica-appends", AppendThreads),
        topicIds);
}
