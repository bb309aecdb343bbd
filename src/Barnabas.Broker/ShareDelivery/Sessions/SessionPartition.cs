using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>A partition of a share session.</summary>
internal sealed class SessionPartition(TopicIdPartition id)
{
    public TopicIdPartition Id { get; } = id;

    /// <summary>Null until it is fetched from here. Changed under the lock of the sessions.</summary>
    public LeaderSharePartition? Leader { get; set; }

    /// <summary>It is new or had an error, so the next response names it even if it has no records.</summary>
    public bool MustRespond { get; set; } = true;

    /// <summary>It is no longer part of an open session. Under the lock of the sessions.</summary>
    public bool IsRemoved { get; set; }
}
