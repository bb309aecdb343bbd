using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary><c>/admin/reassign_partitions</c>: the target replicas that an old tool asks for.</summary>
public sealed record ReassignmentZnode(
    ImmutableArray<(TopicPartition Partition, ImmutableArray<BrokerId> Replicas)> Partitions)
{
    public static Decoded<ReassignmentZnode> Decode(byte[]? data) => ZnodeJson.Decode(
        ZnodePaths.ReassignPartitions,
        data,
        static json => new ReassignmentZnode([.. json.Items("partitions").Select(static item =>
            (PartitionListZnode.ReadPartition(item), item.Brokers("replicas")))]));

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteNumber("version", 1);
        json.WriteStartArray("partitions");
        foreach ((TopicPartition partition, ImmutableArray<BrokerId> replicas) in Partitions)
        {
            json.WriteStartObject();
            PartitionListZnode.WritePartition(json, partition);
            json.WriteBrokers("replicas", replicas);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });
}
