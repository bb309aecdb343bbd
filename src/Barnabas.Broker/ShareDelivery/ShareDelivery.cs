namespace Barnabas.Broker;

/// <summary>
/// The delivery of records to share groups from the partitions that this broker leads. It is created by the first
/// request of a share consumer. From any thread.
/// </summary>
public sealed class ShareDelivery
{
    internal ShareDelivery(SharePartitionContext context, int sessionsMax)
    {
        Context = context;
        Leaders = new LeaderSharePartitions(context);
        Sessions = new ShareSessions(Leaders, context.Counters, sessionsMax);
    }

    public ShareCounters Counters => Context.Counters;

    public int SessionCount => Sessions.Count;

    /// <summary>The partitions of all sessions.</summary>
    public int SessionPartitionCount => Sessions.PartitionCount;

    /// <summary>The share partitions that are loaded.</summary>
    public IEnumerable<SharePartitionFigures> Partitions => Leaders.Figures;

    internal SharePartitionContext Context { get; }

    internal LeaderSharePartitions Leaders { get; }

    internal ShareSessions Sessions { get; }
}
