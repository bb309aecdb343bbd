using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Tiering;

/// <summary>The cluster's metadata as one broker knew them.</summary>
/// <param name="Records">Those of a snapshot, without secrets.</param>
/// <param name="Secrets">See <see cref="BackupCipher"/>; empty without a key.</param>
/// <param name="Access">Whom its configuration admits, and what it permits without an ACL.</param>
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
    /// <summary>Where <see cref="MetadataOffset"/> is in the object: after the version and the id.</summary>
    internal const int MetadataOffsetAt = 1 + sizeof(int);

    /// <summary>The keys of its configuration file that decide how long records and offsets are kept.</summary>
    public IReadOnlyDictionary<string, string> Retention { get; init; } = new Dictionary<string, string>();

    /// <summary>The hashes of its static passwords, by <see cref="BackupCipher"/>; empty without a key.</summary>
    public ReadOnlyMemory<byte> Passwords { get; init; }

    /// <summary>The names of those manifests, in the order of <see cref="Logs"/>. Earlier releases save none.</summary>
    public IReadOnlyList<string> Manifests { get; init; } = [];

    internal static SavedBroker Read(BinaryReader reader) => new(
        reader.ReadInt32(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadRecords(),
        reader.ReadInt32(),
        reader.ReadBlob(),
        reader.ReadList(reader.ReadString),
        reader.ReadList(() => (new TopicIdPartition(reader.ReadId(), reader.ReadInt32()), reader.ReadInt64())))
    {
        Retention = reader.HasMore() ? reader.ReadMap() : [],
        Passwords = reader.HasMore() ? reader.ReadBlob() : default,
        Manifests = reader.HasMore() ? reader.ReadList(reader.ReadString) : [],
    };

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
        writer.WriteMap(Retention);
        writer.WriteBlob(Passwords.Span);
        writer.WriteList(Manifests, writer.Write);
    }
}
