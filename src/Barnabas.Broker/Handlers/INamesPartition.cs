using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>An entry of a request that names a partition.</summary>
internal interface INamesPartition
{
    /// <summary>Null if this broker has no such partition.</summary>
    Partition? NamedPartition { get; }
}
