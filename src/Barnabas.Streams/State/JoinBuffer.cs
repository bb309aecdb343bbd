using System.Buffers.Binary;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// Stream records that wait for the grace period of a join with a versioned table (KIP-923), ordered by timestamp, key
/// and arrival. Kept in memory and restored from the changelog, whose format is Java's.
/// </summary>
internal sealed class JoinBuffer<TKey, TValue>(
    StoreOptions options, TaskContext task, ISerde<TKey> keySerde, ISerde<TValue> valueSerde, long graceMs)
    : StateStore(options, task)
{
    private const int TimeStart = 1;
    private const int KeyStart = TimeStart + sizeof(long);

    private readonly BytesOf<TKey> _keys = new(keySerde, options.ChangelogTopic, isKey: true);
    private readonly BytesOf<TValue> _values = new(valueSerde, options.ChangelogTopic);
    private readonly SortedDictionary<byte[], BufferedChange> _waiting = new(
        Comparer<byte[]>.Create(static (one, other) => one.AsSpan().SequenceCompareTo(other)));

    private long _newestMs = TaskContext.Unknown;
    private int _sequence;

    /// <summary>Buffers a record. Returns false if its grace period is already over.</summary>
    public bool TryAdd(in Record<TKey, TValue> record)
    {
        if (_newestMs - graceMs > record.TimestampMs)
        {
            return false;
        }

        _sequence = (_sequence + 1) & int.MaxValue;
        byte[] id = IdOf(_keys.Write(record.Key), record.TimestampMs, _sequence);
        Add(new BufferedChange(0, id, null, null, _values.Write(record.Value), Task.Current));
        Log(id, _waiting[id].ToLog());
        return true;
    }

    /// <summary>Removes and returns the next record whose grace period is over.</summary>
    public bool TryTake(out Record<TKey, TValue> record, out RecordContext context)
    {
        (byte[] id, BufferedChange change) = _waiting.FirstOrDefault();
        if (id is null || TimeOf(id) > _newestMs - graceMs)
        {
            record = default;
            context = default;
            return false;
        }

        _waiting.Remove(id);
        Log(id, null);
        context = change.Context;
        record = new Record<TKey, TValue>(
            new Maybe<TKey>(_keys.Read(id.AsSpan(KeyStart, id.Length - KeyStart - sizeof(int)), context.Headers)),
            _values.Read(change.New.AsMemoryOrNull(), context.Headers), context.TimestampMs, context.Headers);
        return true;
    }

    public override void Restore(byte[] key, byte[]? value, long timestampMs, IReadOnlyList<RecordHeader> headers)
    {
        if (value is null)
        {
            _waiting.Remove(key);
        }
        else
        {
            Add(BufferedChange.FromLog(key, value));
            _sequence = Math.Max(_sequence, BinaryPrimitives.ReadInt32BigEndian(key.AsSpan(^sizeof(int))));
        }
    }

    private void Add(BufferedChange change)
    {
        _waiting[change.Key] = change;
        _newestMs = Math.Max(_newestMs, TimeOf(change.Key));
    }

    private void Log(byte[] id, byte[]? value)
    {
        if (IsLogged)
        {
            Task.Log(ChangelogTopic, id, value.AsMemoryOrNull(), Task.WallClockMs);
        }
    }

    private static byte[] IdOf(byte[] key, long timestampMs, int sequence)
    {
        byte[] id = new byte[KeyStart + key.Length + sizeof(int)];
        BinaryPrimitives.WriteInt64BigEndian(id.AsSpan(TimeStart), timestampMs);
        key.CopyTo(id, KeyStart);
        BinaryPrimitives.WriteInt32BigEndian(id.AsSpan(KeyStart + key.Length), sequence);
        return id;
    }

    private static long TimeOf(byte[] id) => BinaryPrimitives.ReadInt64BigEndian(id.AsSpan(TimeStart));
}
