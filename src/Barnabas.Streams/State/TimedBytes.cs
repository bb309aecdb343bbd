using System.Buffers.Binary;

namespace Barnabas.Streams;

/// <summary>
/// Ordered bytes with expiration: each entry has a timestamp and expires when the latest timestamp seen is a retention
/// period ahead. A second index, ordered by time and then by key, finds expired entries and serves queries by time.
/// </summary>
internal sealed class TimedBytes(IOrderedBytes byKey, IOrderedBytes byTime, long retentionMs)
{
    /// <summary>
    /// Expired entries are removed at most once in this many changes, since each removal needs a scan. Until then they
    /// are not visible.
    /// </summary>
    private const int ChangesPerRemoval = 256;

    private readonly List<byte[]> _expired = [];
    private int _changes;
    private long? _newest;

    /// <summary>No entry is older than this.</summary>
    private long _firstMs;

    /// <summary>The value of <see cref="IOrderedBytes.Writes"/> for which <see cref="_writtenMs"/> was set.</summary>
    private int _writes = -1;

    /// <summary>No entry on disk is newer than this.</summary>
    private long _writtenMs;

    /// <summary>
    /// All entries before this time have been removed. Scans start here, because databases are slow to skip deleted
    /// entries.
    /// </summary>
    private long _removedMs;

    /// <summary>
    /// The latest timestamp seen. Looked up at the first use: the content may be cleared before, because the changelog
    /// was recreated.
    /// </summary>
    private long NewestMs
    {
        get => _newest ??= NewestOf(byTime);
        set => _newest = value;
    }

    /// <summary>The oldest timestamp that has not expired.</summary>
    private long OldestMs => Math.Max(0, NewestMs - retentionMs + 1);

    /// <summary>The name of the time index of a store.</summary>
    public static string NameOfOrder(string store) => store + ".time";

    public long Count => byKey.Count;

    public byte[]? Get(byte[] key, long timeMs) =>
        timeMs < OldestMs ? null : IsNew(timeMs) ? byKey.GetNew(key) : byKey.Get(key);

    /// <summary>
    /// Sets an entry, or deletes it if the value is null. Returns the previous value. If the timestamp has expired,
    /// nothing is changed and <paramref name="expired"/> is true.
    /// </summary>
    public byte[]? Exchange(byte[] key, long timeMs, byte[]? value, out bool expired)
    {
        bool isNew = IsNew(timeMs);
        Advance(timeMs);
        expired = IsExpired(timeMs);
        if (expired)
        {
            return null;
        }

        byte[]? before = isNew ? byKey.ExchangeNew(key, value) : byKey.Exchange(key, value);
        if (before is null != value is null)
        {
            Set(byTime, TimeKey(timeMs, key), value is null ? null : [], isNew);
        }

        return before;
    }

    /// <summary>
    /// Sets or deletes an entry without reading the previous value. Does nothing if the timestamp has expired.
    /// </summary>
    public void Set(byte[] key, long timeMs, byte[]? value)
    {
        bool isNew = IsNew(timeMs);
        Advance(timeMs);
        if (!IsExpired(timeMs))
        {
            Set(byKey, key, value, isNew);
            Set(byTime, TimeKey(timeMs, key), value is null ? null : [], isNew);
        }
    }

    /// <summary>
    /// Scans in key order. The result can contain expired entries, which the caller must skip: see
    /// <see cref="IsExpired"/>.
    /// </summary>
    public IEnumerable<KeyValuePair<byte[], byte[]>> Scan(byte[]? from, byte[]? until, bool backward) =>
        byKey.Scan(from, until, backward);

    public bool IsExpired(long timeMs) => timeMs < OldestMs;

    /// <summary>Scans in time order; both bounds are inclusive.</summary>
    public IEnumerable<KeyValuePair<byte[], byte[]>> ScanTime(long fromMs, long toMs, bool backward)
    {
        byte[] from = TimeKey(Math.Max(fromMs, OldestMs), []);
        byte[]? until = toMs == long.MaxValue ? null : TimeKey(Math.Max(-1, toMs) + 1, []);
        foreach (KeyValuePair<byte[], byte[]> entry in byTime.Scan(from, until, backward))
        {
            byte[] key = entry.Key[sizeof(long)..];
            if (byKey.Get(key) is { } value)
            {
                yield return new KeyValuePair<byte[], byte[]>(key, value);
            }
        }
    }

    /// <summary>Takes note of a change at this time, and removes expired entries if there can be enough.</summary>
    private void Advance(long timeMs)
    {
        NewestMs = Math.Max(NewestMs, timeMs);
        if (++_changes >= ChangesPerRemoval && OldestMs > _firstMs)
        {
            _changes = 0;
            RemoveExpired(OldestMs);
        }

        _firstMs = IsExpired(timeMs) ? _firstMs : Math.Min(_firstMs, timeMs);
    }

    private void RemoveExpired(long oldestMs)
    {
        _firstMs = long.MaxValue;
        foreach ((byte[] timeKey, _) in byTime.Scan(TimeKey(_removedMs, []), null))
        {
            if (TimeOf(timeKey) >= oldestMs)
            {
                _firstMs = TimeOf(timeKey);
                break;
            }

            // Changes during the scan would slow it down.
            _expired.Add(timeKey);
        }

        foreach (byte[] timeKey in _expired)
        {
            bool isNew = IsNew(TimeOf(timeKey));
            Set(byTime, timeKey, null, isNew);
            Set(byKey, timeKey[sizeof(long)..], null, isNew);
        }

        _expired.Clear();
        _removedMs = oldestMs;
    }

    /// <summary>
    /// Whether entries with this timestamp are not on disk. Most windows of a stream that catches up expire before they
    /// are written, and then need no access to the disk at all.
    /// </summary>
    private bool IsNew(long timeMs)
    {
        if (byTime.Writes != _writes)
        {
            _writes = byTime.Writes;
            _writtenMs = NewestMs;
        }

        return timeMs > _writtenMs;
    }

    private static void Set(IOrderedBytes bytes, byte[] key, byte[]? value, bool isNew)
    {
        if (isNew)
        {
            bytes.ExchangeNew(key, value);
        }
        else
        {
            bytes.Set(key, value);
        }
    }

    /// <summary>The latest timestamp in the existing content.</summary>
    private static long NewestOf(IOrderedBytes byTime)
    {
        foreach ((byte[] last, _) in byTime.Scan(null, null, backward: true))
        {
            return TimeOf(last);
        }

        return TaskContext.Unknown;
    }

    private static long TimeOf(byte[] timeKey) => BinaryPrimitives.ReadInt64BigEndian(timeKey);

    private static byte[] TimeKey(long timeMs, byte[] key)
    {
        byte[] timeKey = new byte[sizeof(long) + key.Length];
        BinaryPrimitives.WriteInt64BigEndian(timeKey, timeMs);
        key.CopyTo(timeKey, sizeof(long));
        return timeKey;
    }
}
