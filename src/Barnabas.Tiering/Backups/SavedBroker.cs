using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Tiering;

/// <summary>The cluster's metadata as one broker knew them.</summary>
/// <param name="Records">Those of a snapshot, without secrets.</param>
/// <param name="Secrets">See <see cref="BackupCipher"/>; empty without a key.</param>
/// <param name="Access">What its configuration permits without an ACL or a login.</param>
/// <param name="Logs">When the manifests of the partitions that it leads were last found complete.</param>
public sealed record SavedBroker(
    int Id,
    long MetadataOffset,
    long TimeMs,
    IReadOnlyList<MessageAndVersion> Records,
    int SecretCount,
    ReadOnlyMemory<byte> Secrets,
    IReadOnlyList<string> Access,
    IReadOnlyList<(TopicIdPartition Id, long CompleteAtMs)> Logs)
{
    internal static SavedBroker Read(BinaryReader reader) => new(
        reader.ReadInt32(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadRecords(),
        reader.ReadInt32(),
        reader.ReadBlob(),
        reader.ReadList(reader.ReadString),
        reader.ReadList(() => (new TopicIdPartition(reader.ReadId(), reader.ReadInt32()), reader.ReadInt64())));

    internal void Write(BinaryWriter writer)
    {
        writer.Write(Id);
        writer.Write(MetadataOffset);
        writer.Write(TimeMs);
        writer.WriteRecords(Records);
        writer.Write(SecretCount);
        writer.WriteBlob(Secrets.Span);
        writer.WriteList(Access, writer.Write);
        writer.WriteList(Logs, log =>
        {
            writer.WriteId(log.Id.TopicId);
            writer.Write(log.Id.Partition);
            writer.Write(log.CompleteAtMs);
        });
    }
}
