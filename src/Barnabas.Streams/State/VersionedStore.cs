using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// A versioned store over ordered bytes. A key consists of the serialized key and the version's timestamp in 8 bytes,
/// inverted so that newer versions come first. A stored value starts with one byte, which is 0 for a deletion.
/// </summary>
internal sealed class VersionedStore<TKey, TValue>(
    StoreOptions options,
    TaskContext task,
    IOrderedBytes bytes,
    ISerde<TKey> keySerde,
    ISerde<TValue> valueSerde,
    long historyMs)
    : StateStore(options, task), IVersionedStore<TKey, TValue>
{
    private const byte Deleted = 0;
    private const byte Present = 1;

    private readonly BytesOf<TKey> _keys = new(keySerde, options.ChangelogTopic, isKey: true);
    private readonly BytesOf<TValue> _values = new(valueSerde, options.ChangelogTopic);
    private long _newestMs = TaskContext.Unknown;

    /// <summary>The start of the history retention, in milliseconds since the Unix epoch.</summary>
    private long OldestMs => Math.Max(0, _newestMs - historyMs);

    public bool TryGet(TKey key, [MaybeNullWhen(false)] out VersionedValue<TValue> version) =>
        TryFind(_keys.Write(key), long.MaxValue, out version);

    public bool TryGet(TKey key, long atMs, [MaybeNullWhen(false)] out VersionedValue<TValue> version) =>
        TryFind(_keys.Write(key), atMs, out version) && (version.UntilMs is null || atMs >= OldestMs);

    public IEnumerable<VersionedValue<TValue>> Versions(TKey key, long fromMs, long toMs) =>
        Scan(_keys.Write(key)).TakeWhile(version => version.UntilMs is null || version.UntilMs > fromMs)
            .Where(version => version.FromMs <= toMs && version.Value.HasValue
                && (version.UntilMs is null || version.UntilMs > OldestMs))
            .Select(static version =>
                new VersionedValue<TValue>(version.Value.Value, version.FromMs, version.UntilMs));

    public bool Put(TKey key, TValue value, long fromMs) => Put(key, new Maybe<TValue>(value), fromMs);

    public bool Delete(TKey key, long fromMs) => Put(key, default(Maybe<TValue>), fromMs);

    public override void Restore(byte[] key, byte[]? value, long timestampMs, IReadOnlyList<RecordHeader> headers) =>
        Set(key, value, timestampMs);

    public RowPut PutRow(TKey key, Maybe<TValue> value, long fromMs) => !Put(key, value, fromMs) ? RowPut.Expired
        : Entries(_keys.Write(key)).Select(static entry => TimeOf(entry.Key)).FirstOrDefault(fromMs) > fromMs
            ? RowPut.OldVersion
            : RowPut.Latest;

    private bool Put(TKey key, Maybe<TValue> value, long fromMs)
    {
        byte[] keyBytes = _keys.Write(key);
        byte[]? valueBytes = _values.Write(value);
        bool isKept = Set(keyBytes, valueBytes, fromMs);
        if (!isKept)
        {
            Task.Drop(DropReason.Late);
        }

        // As in Java, expired changes are logged too. They are ignored again when the store is restored.
        if (IsLogged)
        {
            Task.Log(ChangelogTopic, keyBytes, valueBytes.AsMemoryOrNull(), fromMs);
        }

        return isKept;
    }

    private bool Set(byte[] key, byte[]? value, long fromMs)
    {
        _newestMs = Math.Max(_newestMs, fromMs);
        if (fromMs < OldestMs)
        {
            return false;
        }

        bytes.Set(VersionKey(key, fromMs), value is null ? [Deleted] : [Present, .. value]);
        RemoveExpired(key);
        return true;
    }

    /// <summary>Deletes the versions of a key that expired before the history retention.</summary>
    private void RemoveExpired(byte[] key)
    {
        long? until = null;
        foreach ((byte[] versionKey, byte[] stored) in Entries(key))
        {
            // A deletion without a later version can be removed: it means the same as no version.
            long from = TimeOf(versionKey);
            if (until <= OldestMs || (until is null && stored[0] == Deleted && from < OldestMs))
            {
                bytes.Set(versionKey, null);
            }

            until = from;
        }
    }

    private bool TryFind(byte[] key, long atMs, [MaybeNullWhen(false)] out VersionedValue<TValue> found)
    {
        foreach ((Maybe<TValue> value, long from, long? until) in Scan(key))
        {
            if (from <= atMs)
            {
                found = value.HasValue ? new VersionedValue<TValue>(value.Value, from, until) : default;
                return value.HasValue;
            }
        }

        found = default;
        return false;
    }

    private IEnumerable<(Maybe<TValue> Value, long FromMs, long? UntilMs)> Scan(byte[] key)
    {
        long? until = null;
        foreach ((byte[] versionKey, byte[] stored) in Entries(key))
        {
            long from = TimeOf(versionKey);
            yield return (
                stored[0] == Deleted ? default : new Maybe<TValue>(_values.Read(stored.AsSpan(1))), from, until);
            until = from;
        }
    }

    private IEnumerable<KeyValuePair<byte[], byte[]>> Entries(byte[] key) => bytes
        .Scan(VersionKey(key, long.MaxValue), KeyOrder.After(VersionKey(key, 0)))

        // The range can also contain longer keys that start with this one.
        .Where(entry => entry.Key.Length == key.Length + sizeof(long));

    private static byte[] VersionKey(byte[] key, long fromMs)
    {
        byte[] versionKey = new byte[key.Length + sizeof(long)];
        key.CopyTo(versionKey, 0);
        BinaryPrimitives.WriteInt64BigEndian(versionKey.AsSpan(key.Length), long.MaxValue - fromMs);
        return versionKey;
    }

    private static long TimeOf(byte[] versionKey) =>
        long.MaxValue - BinaryPrimitives.ReadInt64BigEndian(versionKey.AsSpan(^sizeof(long)..));
}
