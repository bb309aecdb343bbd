using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The <c>.snapshot</c> files: the producer state at the offset in the file's name. Kafka's version 1: version, CRC-32C
/// of the rest, count, 46 bytes per producer.
/// </summary>
internal static class ProducerSnapshotFile
{
    private const short Version = 1;
    private const int CrcAt = 2;
    private const int EntriesAt = 6;
    private const int EntrySize = 8 + 2 + 4 + 8 + 4 + 8 + 4 + 8;

    public static byte[] Format(ProducerState state) => Complete(Copy(state));

    /// <summary>The part of <see cref="Format"/> that needs the gate of the log.</summary>
    public static byte[] Copy(ProducerState state)
    {
        var bytes = new byte[EntriesAt + 4 + (state.Count * EntrySize)];
        BinaryPrimitives.WriteInt16BigEndian(bytes, Version);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(EntriesAt), state.Count);
        int position = EntriesAt + 4;
        foreach (ProducerStateEntry entry in state.Entries)
        {
            WriteEntry(bytes.AsSpan(position), entry);
            position += EntrySize;
        }

        return bytes;
    }

    /// <summary>Sorts the result of <see cref="Copy"/> by producer id and adds the checksum, in place.</summary>
    public static byte[] Complete(byte[] bytes)
    {
        Span<Slot> slots = MemoryMarshal.Cast<byte, Slot>(bytes.AsSpan(EntriesAt + 4));
        var ids = new long[slots.Length];
        for (int i = 0; i < ids.Length; i++)
        {
            ids[i] = BinaryPrimitives.ReadInt64BigEndian(slots[i]);
        }

        ids.AsSpan().Sort(slots);
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(CrcAt), Crc32C.Compute(bytes.AsSpan(EntriesAt)));
        return bytes;
    }

    /// <summary>
    /// Fills an empty state. Returns false if the file is damaged; then an older snapshot or the log must be used.
    /// </summary>
    public static bool TryParse(ReadOnlySpan<byte> bytes, Offset offset, ProducerState state)
    {
        if (bytes.Length < EntriesAt + 4
            || BinaryPrimitives.ReadInt16BigEndian(bytes) != Version
            || BinaryPrimitives.ReadUInt32BigEndian(bytes[CrcAt..]) != Crc32C.Compute(bytes[EntriesAt..]))
        {
            return false;
        }

        int count = BinaryPrimitives.ReadInt32BigEndian(bytes[EntriesAt..]);
        ReadOnlySpan<byte> entries = bytes[(EntriesAt + 4)..];
        if (count < 0 || entries.Length != (long)count * EntrySize)
        {
            return false;
        }

        for (int i = 0; i < count; i++)
        {
            state.Add(ReadEntry(entries.Slice(i * EntrySize, EntrySize)));
        }

        state.MapEndOffset = offset;
        return true;
    }

    private static void WriteEntry(Span<byte> slot, ProducerStateEntry entry)
    {
        BatchMetadata? last = entry.HasBatches ? entry.Last : null;
        BinaryPrimitives.WriteInt64BigEndian(slot, entry.ProducerId);
        BinaryPrimitives.WriteInt16BigEndian(slot[8..], entry.Epoch);
        BinaryPrimitives.WriteInt32BigEndian(slot[10..], entry.LastSequence);
        BinaryPrimitives.WriteInt64BigEndian(slot[14..], last?.LastOffset ?? -1);
        BinaryPrimitives.WriteInt32BigEndian(slot[22..], last?.OffsetDelta ?? 0);
        BinaryPrimitives.WriteInt64BigEndian(slot[26..], entry.LastTimestamp);
        BinaryPrimitives.WriteInt32BigEndian(slot[34..], entry.CoordinatorEpoch);
        BinaryPrimitives.WriteInt64BigEndian(slot[38..], entry.CurrentTransactionFirstOffset);
    }

    private static ProducerStateEntry ReadEntry(ReadOnlySpan<byte> slot)
    {
        long lastOffset = BinaryPrimitives.ReadInt64BigEndian(slot[14..]);
        long timestamp = BinaryPrimitives.ReadInt64BigEndian(slot[26..]);
        BatchMetadata? last = lastOffset < 0
            ? null
            : new BatchMetadata(
                BinaryPrimitives.ReadInt32BigEndian(slot[10..]),
                lastOffset,
                BinaryPrimitives.ReadInt32BigEndian(slot[22..]),
                timestamp);
        var entry = new ProducerStateEntry(BinaryPrimitives.ReadInt64BigEndian(slot));
        entry.Restore(
            BinaryPrimitives.ReadInt16BigEndian(slot[8..]),
            last,
            timestamp,
            BinaryPrimitives.ReadInt32BigEndian(slot[34..]),
            BinaryPrimitives.ReadInt64BigEndian(slot[38..]));
        return entry;
    }

    [InlineArray(EntrySize)]
    private struct Slot
    {
        private byte _first;
    }
}
