using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>The manifest of a partition.</summary>
/// <param name="ChunksFrom">Where the remote segments end. The first chunk may begin earlier.</param>
/// <param name="Remote">The last one ends at <paramref name="ChunksFrom"/>.</param>
public sealed record SavedLog(
    Offset Start, Offset ChunksFrom, IReadOnlyList<RemoteSegment> Remote, IReadOnlyList<SavedChunk> Chunks)
{
    public static SavedLog Empty { get; } = new(Offset.Zero, Offset.Zero, [], []);

    public Offset End => Chunks.Count > 0 ? Chunks[^1].End : ChunksFrom;

    /// <summary>That of the last record.</summary>
    public LeaderEpoch LastEpoch { get; init; }

    /// <inheritdoc cref="PartitionLog.CompactedTo"/>
    public Offset CompactedTo { get; init; }

    /// <summary>It has all that was committed at this time; 0 during the first upload.</summary>
    public long CompleteAtMs { get; init; }

    /// <summary>The end of the last gap that a leader knew of when it saved these offsets; zero if none did.</summary>
    public Offset GapEnd { get; init; }

    /// <summary>True if the chunks lack records because of that gap.</summary>
    public bool HasGap => GapEnd > ChunksFrom;

    /// <summary>How many of its chunks <see cref="LogFolder.ReadNewest()"/> has not found in the store.</summary>
    public int MissingChunks { get; internal init; }

    /// <summary>That of the object from which it was read. Names sort by age.</summary>
    internal string? Name { get; init; }

    public long ChunkBytes => Chunks.Sum(static chunk => (long)chunk.Size);

    /// <summary>The offsets between its remote segments that none of them has.</summary>
    public IEnumerable<(Offset From, Offset End)> FindHoles()
    {
        Offset covered = Remote is [var first, ..] ? first.End : default;
        foreach (RemoteSegment segment in Remote)
        {
            if (segment.Start > covered)
            {
                yield return (covered, segment.Start);
            }

            covered = Offset.Max(covered, segment.End);
        }
    }

    internal static SavedLog Read(BinaryReader reader) => new(
        reader.ReadOffset(),
        reader.ReadOffset(),
        reader.ReadList(() => ReadSegment(reader)),
        reader.ReadList(
            () => new SavedChunk(reader.ReadString(), reader.ReadOffset(), reader.ReadInt32(), reader.ReadUInt32())))
    {
        LastEpoch = new(reader.ReadInt32()),
        CompactedTo = reader.ReadOffset(),
        CompleteAtMs = reader.ReadInt64(),
        GapEnd = reader.HasMore() ? reader.ReadOffset() : Offset.Zero,
    };

    internal void Write(BinaryWriter writer)
    {
        writer.Write(Start.Value);
        writer.Write(ChunksFrom.Value);
        writer.WriteList(Remote, segment => WriteSegment(writer, segment));
        writer.WriteList(Chunks, chunk =>
        {
            writer.Write(chunk.Name);
            writer.Write(chunk.End.Value);
            writer.Write(chunk.Size);
            writer.Write(chunk.Crc);
        });
        writer.Write(LastEpoch.Value);
        writer.Write(CompactedTo.Value);
        writer.Write(CompleteAtMs);
        if (HasGap)
        {
            // Only then, so that earlier releases derive the same cluster id from other manifests.
            writer.Write(GapEnd.Value);
        }
    }

    private static RemoteSegment ReadSegment(BinaryReader reader) => new(
        reader.ReadId(),
        reader.ReadOffset(),
        reader.ReadOffset(),
        reader.ReadInt32(),
        reader.ReadInt64(),
        [.. reader.ReadList(() => new EpochEntry(new(reader.ReadInt32()), reader.ReadOffset()))])
    {
        MayHaveAborts = reader.ReadBoolean(),
        CustomMetadata = [.. reader.ReadBlob()],
    };

    private static void WriteSegment(BinaryWriter writer, RemoteSegment segment)
    {
        writer.WriteId(segment.Id);
        writer.Write(segment.Start.Value);
        writer.Write(segment.End.Value);
        writer.Write(segment.Size);
        writer.Write(segment.MaxTimestamp);
        writer.WriteList(segment.Epochs, entry =>
        {
            writer.Write(entry.Epoch.Value);
            writer.Write(entry.StartOffset.Value);
        });
        writer.Write(segment.MayHaveAborts);
        writer.WriteBlob(segment.CustomMetadata.AsSpan());
    }
}
