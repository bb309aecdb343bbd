using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>The buffer of a suppression: at most one change per key, ordered by time.</summary>
internal sealed class SuppressionStore<TKey, TValue>(
    StoreOptions options, TaskContext task, ISerde<TKey> keySerde, ISerde<TValue> valueSerde)
    : StateStore(options, task)
{
    /// <summary>Header with the format version of a changelog record. Java has several.</summary>
    private static readonly RecordHeader Version = new("v", new byte[] { 3 });

    private readonly BytesOf<TKey> _keys = new(keySerde, options.ChangelogTopic, isKey: true);
    private readonly BytesOf<TValue> _values = new(valueSerde, options.ChangelogTopic);

    /// <summary>The format of buffered values with headers; null if the store does not keep them.</summary>
    private readonly HeadersFormat<ValueAndTimestamp<TValue>>? _rows = !options.KeepsHeaders ? null : new(
        new TimestampedFormat<TValue>(new BytesOf<TValue>(valueSerde, options.ChangelogTopic)),
        static row => row.Headers);

    private readonly Dictionary<byte[], BufferedChange> _byKey = new(ByteArrayComparer.Instance);
    private readonly SortedSet<BufferedChange> _byTime = new(Comparer<BufferedChange>.Create(Compare));
    private readonly HashSet<byte[]> _unlogged = new(ByteArrayComparer.Instance);

    public int Count => _byKey.Count;

    public long Bytes { get; private set; }

    /// <summary>The time of the oldest buffered change; <see cref="long.MaxValue"/> if the buffer is empty.</summary>
    public long OldestMs => _byTime.Min?.TimeMs ?? long.MaxValue;

    public override bool HasChanges => _unlogged.Count > 0;

    /// <summary>Buffers a change. It replaces an earlier one of the same key and keeps its time.</summary>
    public void Put(long timeMs, TKey key, Change<TValue> change)
    {
        byte[] keyBytes = _keys.Write(key);
        bool waits = _byKey.TryGetValue(keyBytes, out BufferedChange? before);

        // The old value is that of the buffered change. If there is none, its record is not known.
        byte[]? old = before?.New is null
            ? Write(change.Old, TaskContext.Unknown, [])
            : Write(change.Old, before.Context.TimestampMs, before.Context.Headers);
        RecordContext current = Task.Current;
        Set(new BufferedChange(
            waits ? before!.TimeMs : timeMs, keyBytes, waits ? before!.Prior : old, old,
            Write(change.New, current.TimestampMs, current.Headers), current));
        _unlogged.Add(keyBytes);
    }

    /// <summary>
    /// Removes and returns the oldest change. Its old value is the one that downstream nodes have seen, not the one
    /// before the latest change: otherwise aggregations would subtract what was never added.
    /// </summary>
    public (TKey Key, Change<TValue> Change, RecordContext Context) TakeOldest()
    {
        BufferedChange oldest = _byTime.Min!;
        Remove(oldest);
        _unlogged.Add(oldest.Key);
        return (
            _keys.Read(oldest.Key.AsSpan(), oldest.Context.Headers),
            new Change<TValue>(Read(oldest.New, oldest.Context), Read(oldest.Prior, oldest.Context)),
            oldest.Context);
    }

    /// <summary>
    /// Gets the value that downstream nodes still see while a change of the key is buffered. Returns false if there is
    /// none.
    /// </summary>
    public bool TryGetPrior(TKey key, out Maybe<TValue> prior)
    {
        bool waits = _byKey.TryGetValue(_keys.Write(key), out BufferedChange? change);
        prior = waits ? Read(change!.Prior, change.Context) : default;
        return waits;
    }

    /// <summary>
    /// Logs the changes of the buffer since the last flush. They are not logged one by one, because most changes leave
    /// the buffer soon.
    /// </summary>
    public override void Flush()
    {
        if (IsLogged)
        {
            foreach (byte[] key in _unlogged)
            {
                bool waits = _byKey.TryGetValue(key, out BufferedChange? change);
                IEnumerable<RecordHeader> headers = [];
                if (waits && _rows is not null)
                {
                    (change, headers) = BufferedHeaders.Split(change!);
                }

                byte[]? value = waits ? change!.ToLog() : null;
                Task.Send(new OutputRecord(Options.ChangelogTopic, key, value.AsMemoryOrNull(), Task.WallClockMs)
                {
                    Partition = Task.Id.Partition,
                    Headers = waits ? [Version, .. headers] : [],
                });
            }
        }

        _unlogged.Clear();
    }

    public override void Restore(byte[] key, byte[]? value, long timestampMs, IReadOnlyList<RecordHeader> headers)
    {
        if (value is not null)
        {
            BufferedChange change = BufferedChange.FromLog(key, value);
            Set(_rows is null ? change : BufferedHeaders.Join(change, headers));
        }
        else if (_byKey.TryGetValue(key, out BufferedChange? change))
        {
            Remove(change);
        }
    }

    private byte[]? Write(Maybe<TValue> value, long timestampMs, IReadOnlyList<RecordHeader> headers) =>
        _rows is null || !value.HasValue
            ? _values.Write(value)
            : _rows.Write(new ValueAndTimestamp<TValue>(value.Value, timestampMs) { Headers = headers });

    private Maybe<TValue> Read(byte[]? stored, in RecordContext context) => _rows is null || stored is null
        ? _values.Read(stored.AsMemoryOrNull(), context.Headers)
        : new Maybe<TValue>(_rows.Read(stored).Value);

    private void Set(BufferedChange change)
    {
        if (_byKey.TryGetValue(change.Key, out BufferedChange? before))
        {
            Remove(before);
        }

        _byKey.Add(change.Key, change);
        _byTime.Add(change);
        Bytes += change.Bytes;
    }

    private void Remove(BufferedChange change)
    {
        _byKey.Remove(change.Key);
        _byTime.Remove(change);
        Bytes -= change.Bytes;
    }

    private static int Compare(BufferedChange one, BufferedChange other)
    {
        int byTime = one.TimeMs.CompareTo(other.TimeMs);
        return byTime != 0 ? byTime : one.Key.AsSpan().SequenceCompareTo(other.Key);
    }
}
