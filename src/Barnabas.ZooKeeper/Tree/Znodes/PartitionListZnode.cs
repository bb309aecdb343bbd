using System.Collections.Immutable;
using System.Text.Json;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary><c>/admin/preferred_replica_election</c>, or a child of <c>/isr_change_notification</c>.</summary>
public sealed record PartitionListZnode(ImmutableArray<TopicPartition> Partitions)
{
    public static Decoded<PartitionListZnode> Decode(string path, byte[]? data) => ZnodeJson.Decode(
        path, data, static json => new PartitionListZnode([.. json.Items("partitions").Select(ReadPartition)]));

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteNumber("version", 1);
        json.WriteStartArray("partitions");
        foreach (TopicPartition partition in Partitions)
        {
            json.WriteStartObject();
            WritePartition(json, partition);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });

    internal static TopicPartition ReadPartition(JsonElement json) => new(json.Text("topic"), json.Int("partition"));

    internal static void WritePartition(Utf8JsonWriter json, TopicPartition partition)
    {
        json.WriteString("topic", partition.Topic);
        json.WriteNumber("partition", partition.Partition);
    }
}
