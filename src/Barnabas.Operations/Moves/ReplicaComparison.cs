using Barnabas.Records;

namespace Barnabas.Operations;

/// <summary>
/// Looks for a record that only the replica which a move removes has, where sizes are inconclusive. Used once.
/// </summary>
/// <remarks>
/// The replicas that stay are searched for holes: offsets that none of them has. Then the other one is read there.
/// Where the log may be compacted, its records count only if no later record has the same key, so it is read on from
/// the first hole. Its tombstones count if a replica that stays still has the value that they delete. What does not
/// fit into memory is left for another pass.
/// </remarks>
internal sealed class ReplicaComparison(ReplicaReader reader, ReplicaPair pair, RemovalVerdict.Read read)
{
    private const int SamplesMin = 64;
    private const int SamplesMax = 4096;
    private const long BytesPerSample = 32_000_000;

    private long _stride = 1;

    public int HolesMax { get; init; } = 250_000;

    public int KeysMax { get; init; } = 250_000;

    /// <returns>The offset of such a record; null if there is none, or if no sample has shown one.</returns>
    public async Task<long?> FindAsync()
    {
        (long start, long end) = (0, read.To);
        foreach (int broker in read.Kept)
        {
            (long Start, long End) range = await reader.ReadRangeAsync(broker).ConfigureAwait(false);
            (start, end) = (Math.Max(start, range.Start), Math.Min(end, range.End));
        }

        for (long next = read.UnexpiredFrom; next < start;)
        {
            (long? lost, next) = await SearchAsync(new([(next, start)])).ConfigureAwait(false);
            if (lost is not null)
            {
                return lost;
            }
        }

        long samples = Math.Clamp(pair.Partition.Bytes.GetValueOrDefault() / BytesPerSample, SamplesMin, SamplesMax);
        _stride = read.IsSampled ? Math.Max(1, (end - start) / samples) : 1;
        while (start < end)
        {
            List<(long Start, long End)> holes = [(start, end)];
            start = end;
            foreach (int broker in read.Kept)
            {
                (holes, long rest) = await FindHolesAsync(broker, holes).ConfigureAwait(false);
                start = Math.Min(start, rest);
            }

            if (holes.Count > 0)
            {
                (long? found, long rest) = await SearchAsync(new(holes)).ConfigureAwait(false);
                if (found is not null)
                {
                    return found;
                }

                start = Math.Min(start, rest);
            }
        }

        return null;
    }

    /// <returns>The parts of the ranges that a replica has no batch for, and the first offset not examined.</returns>
    private async Task<(List<(long Start, long End)> Holes, long Left)> FindHolesAsync(
        int broker, List<(long Start, long End)> ranges)
    {
        List<(long Start, long End)> holes = [];
        Queue<(long Start, long End)> batches = [];
        foreach ((long start, long end) in ranges)
        {
            for (long offset = start; offset < end;)
            {
                if (holes.Count == HolesMax)
                {
                    return (holes, offset);
                }

                if (!batches.TryPeek(out (long Start, long End) batch))
                {
                    batches = await reader.ReadBatchesAsync(broker, offset, onlyFirst: _stride > 1)
                        .ConfigureAwait(false);
                }
                else if (batch.End <= offset)
                {
                    batches.Dequeue();
                }
                else
                {
                    if (batch.Start > offset)
                    {
                        holes.Add((offset, Math.Min(batch.Start, end)));
                    }

                    offset = Math.Max(offset + _stride, batch.End);
                }
            }
        }

        return (holes, long.MaxValue);
    }

    /// <returns>The offset of a record in a hole, and the first offset that was not examined.</returns>
    private async Task<(long? Found, long Left)> SearchAsync(Queue<(long Start, long End)> holes)
    {
        long compactedTo = read.CompactedTo < long.MaxValue
            && !await reader.IsCompactedAsync(pair.Removed).ConfigureAwait(false)
                ? read.CompactedTo
                : long.MaxValue;
        HoleSearch search = new(holes, compactedTo, KeysMax);
        int source = pair.Removed;
        (long position, _) = await reader.ReadRangeAsync(source).ConfigureAwait(false);
        search.DropHolesBefore(position);
        while (search.Found is null && (search.Missing.Count > 0 ? position < compactedTo : holes.Count > 0))
        {
            long from = search.Missing.Count > 0 ? position : Math.Max(position, holes.Peek().Start);
            position = await ReadOnAsync(source, from, search.Add, search.Missing).ConfigureAwait(false);
            if (position > from || search.Missing.Count == 0)
            {
                search.DropHolesBefore(position > from ? position : holes.Peek().End);
            }
            else if (source == pair.Removed)
            {
                // A replica that is not in sync lacks the records for which the others have compacted.
                source = read.Kept[0];
                holes.Clear();
            }
            else
            {
                break;
            }
        }

        long? found = search.Found ?? FirstOf(search.Missing)
            ?? await FindNeededTombstoneAsync(search.Tombstones).ConfigureAwait(false);
        return (found, search.Left);
    }

    /// <summary>Finds a tombstone without which a replica that stays would serve a deleted key.</summary>
    private async Task<long?> FindNeededTombstoneAsync(Dictionary<(uint, int), long> tombstones)
    {
        Dictionary<(uint, int), long> needed = [];
        long last = tombstones.Values.DefaultIfEmpty().Max();
        for (long position = 0, before = -1; position > before && (position < last || needed.Count > 0);)
        {
            before = position;
            position = await ReadOnAsync(read.Kept[0], position, Add, needed).ConfigureAwait(false);
        }

        return FirstOf(needed);

        void Add(long offset, OptionalBytes key, bool hasValue)
        {
            (uint, int) hash = HoleSearch.HashOf(key);
            needed.Remove(hash);
            if (hasValue && !key.IsNull && tombstones.TryGetValue(hash, out long tombstone) && offset < tombstone)
            {
                needed[hash] = tombstone;
            }
        }
    }

    /// <param name="earlier">What was found before the offset. It is cleared if retention has passed that.</param>
    /// <returns>Where the next read starts, which is the same offset at the end of the log.</returns>
    private async Task<long> ReadOnAsync(
        int broker, long offset, ReplicaReader.RecordAction onRecord, Dictionary<(uint, int), long> earlier)
    {
        long next = await reader.ReadRecordsAsync(broker, offset, onRecord).ConfigureAwait(false);
        if (next == offset && (await reader.ReadRangeAsync(broker).ConfigureAwait(false)).Start is var start
            && start > offset)
        {
            earlier.Clear();
            return start;
        }

        return next;
    }

    private static long? FirstOf(Dictionary<(uint, int), long> offsets) =>
        offsets.Count == 0 ? null : offsets.Values.Min();
}
