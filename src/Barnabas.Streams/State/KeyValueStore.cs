using System.Diagnostics.CodeAnalysis;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>A key-value store over ordered bytes.</summary>
internal sealed class KeyValueStore<TKey, TValue>(
    StoreOptions options, TaskContext task, IOrderedBytes bytes, ISerde<TKey> keySerde, IValueFormat<TValue> format)
    : StateStore(options, task), IKeyValueStore<TKey, TValue>
{
    private readonly BytesOf<TKey> _keys = new(keySerde, options.ChangelogTopic, isKey: true);

    public long ApproximateCount => bytes.Count;

    public bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        byte[]? stored = bytes.Get(_keys.Borrow(key));
        value = stored is null ? default : format.Read(stored);
        return stored is not null;
    }

    public Maybe<TValue> Get(TKey key) => ReadValue(bytes.Get(_keys.Borrow(key)));

    /// <param name="keyBytes">
    /// The serialized key, to change the row with <see cref="Replace"/> without serializing the key again.
    /// </param>
    public Maybe<TValue> Get(TKey key, out byte[] keyBytes)
    {
        keyBytes = _keys.Write(key);
        return ReadValue(bytes.Get(keyBytes));
    }

    public void Put(TKey key, TValue value) => Put(key, new Maybe<TValue>(value));

    public void Put(TKey key, Maybe<TValue> value) => Replace(_keys.Write(key), value);

    /// <param name="keyBytes">From <see cref="Get(TKey, out byte[])"/>.</param>
    public void Replace(byte[] keyBytes, Maybe<TValue> value)
    {
        byte[]? after = value.HasValue ? format.Write(value.Value) : null;
        Changed(keyBytes, bytes.Set(keyBytes, after), after);
    }

    public bool Delete(TKey key)
    {
        byte[] keyBytes = _keys.Write(key);
        byte[]? before = bytes.Exchange(keyBytes, null);
        Changed(keyBytes, before, null);
        return before is not null;
    }

    public IEnumerable<KeyValuePair<TKey, TValue>> All(bool backward = false) =>
        Read(bytes.Scan(null, null, backward));

    public IEnumerable<KeyValuePair<TKey, TValue>> Range(TKey from, TKey to, bool backward = false) =>
        Read(bytes.Scan(_keys.Write(from), KeyOrder.After(_keys.Write(to)), backward));

    public IEnumerable<KeyValuePair<TKey, TValue>> PrefixScan(ReadOnlyMemory<byte> prefix) =>
        Read(bytes.Scan(prefix.ToArray(), KeyOrder.AfterPrefix(prefix.Span)));

    public override void Restore(byte[] key, byte[]? value, long timestampMs, IReadOnlyList<RecordHeader> headers) =>
        bytes.Set(key, value is null ? null : format.FromLog(value, timestampMs, headers));

    public TKey ReadKey(CachedChange change) => _keys.Read(change.Key.AsSpan(), change.Context.Headers);

    public Maybe<TValue> ReadValue(byte[]? stored) => stored is null ? default : new Maybe<TValue>(format.Read(stored));

    protected override byte[]? ReadBefore(byte[] key) => bytes.GetWritten(key);

    protected override (ReadOnlyMemory<byte> Value, long TimestampMs, IReadOnlyList<RecordHeader> Headers) ToLog(
        byte[] stored, long nowMs) =>
        (format.ToLog(stored), format.TimestampOf(stored, nowMs), format.HeadersOf(stored));

    private IEnumerable<KeyValuePair<TKey, TValue>> Read(IEnumerable<KeyValuePair<byte[], byte[]>> entries) =>
        entries.Select(entry => new KeyValuePair<TKey, TValue>(
            _keys.Read(entry.Key.AsSpan(), format.HeadersOf(entry.Value)), format.Read(entry.Value)));
}
