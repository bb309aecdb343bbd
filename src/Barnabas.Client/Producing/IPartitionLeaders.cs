using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>Tells the accumulator which broker leads a partition and whether it can accept a request.</summary>
internal interface IPartitionLeaders
{
    /// <summary>Returns the broker id of the leader; -1 if it is unknown.</summary>
    int LeaderOf(TopicPartition partition);

    /// <summary>Returns false while no connection to the broker is open, or it throttles this client.</summary>
    bool IsReady(int brokerId);
}
