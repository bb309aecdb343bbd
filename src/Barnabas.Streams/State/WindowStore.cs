using System.Diagnostics.CodeAnalysis;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>A window store over ordered bytes with expiration.</summary>
internal sealed class WindowStore<TKey, TValue>(
    StoreOptions options,
    TaskContext task,
    TimedBytes bytes,
    ISerde<TKey> keySerde,
    IValueFormat<TValue> format,
    long windowSizeMs,
    bool keepsDuplicates)
    : StateStore(options, task), IWindowStore<TKey, TValue>
{
    private readonly BytesOf<TKey> _keys = new(keySerde, options.ChangelogTopic, isKey: true);
    private int _sequence;

    public bool TryGet(TKey key, long startMs, [MaybeNullWhen(false)] out TValue value)
    {
        byte[]? stored = bytes.Get(KeyOf(key, startMs), startMs);
        value = stored is null ? default : format.Read(stored);
        return stored is not null;
    }

    /// <summary>
    /// The serialized key of a window, to read and change the window without serializing the key again.
    /// </summary>
    public byte[] KeyOf(TKey key, long startMs) => WindowKey.Of(_keys.Borrow(key), startMs);

    /// <param name="windowKey">From <see cref="KeyOf"/>.</param>
    public Maybe<TValue> Get(byte[] windowKey, long startMs) => ReadValue(bytes.Get(windowKey, startMs));

    public void Put(TKey key, TValue value, long startMs) => Put(key, new Maybe<TValue>(value), startMs);

    public void Put(TKey key, Maybe<TValue> value, long startMs)
    {
        _sequence = keepsDuplicates ? (_sequence + 1) & int.MaxValue : 0;
        byte[] windowKey = WindowKey.Of(_keys.Borrow(key), startMs, _sequence);
        if (keepsDuplicates && !value.HasValue)
        {
            // There is nothing to delete under a new sequence number, and the time does not advance.
            Changed(windowKey, null, null);
            return;
        }

        Replace(windowKey, value, startMs);
    }

    /// <param name="windowKey">From <see cref="KeyOf"/> if the store keeps no duplicates.</param>
    public void Replace(byte[] windowKey, Maybe<TValue> value, long startMs)
    {
        byte[]? after = value.HasValue ? format.Write(value.Value) : null;
        byte[]? before = bytes.Exchange(windowKey, startMs, after, out bool expired);
        if (expired)
        {
            Task.Drop(DropReason.Late);
        }

        Changed(windowKey, before, after);
    }

    public IEnumerable<KeyValuePair<long, TValue>> Fetch(TKey key, long fromMs, long toMs, bool backward = false)
    {
        byte[] keyBytes = _keys.Write(key);
        if (toMs < fromMs)
        {
            yield break;
        }

        byte[] from = WindowKey.Of(keyBytes, Math.Max(0, fromMs));
        byte[] until = KeyOrder.After(WindowKey.Of(keyBytes, toMs, int.MaxValue));
        foreach (KeyValuePair<byte[], byte[]> entry in bytes.Scan(from, until, backward))
        {
            // The range can also contain longer keys that start with this one.
            if (entry.Key.Length == from.Length && !bytes.IsExpired(WindowKey.StartOf(entry.Key)))
            {
                yield return new KeyValuePair<long, TValue>(WindowKey.StartOf(entry.Key), format.Read(entry.Value));
            }
        }
    }

    public IEnumerable<KeyValuePair<Windowed<TKey>, TValue>> FetchAll(
        long fromMs, long toMs, bool backward = false) => bytes.ScanTime(fromMs, toMs, backward).Select(Read);

    public IEnumerable<KeyValuePair<Windowed<TKey>, TValue>> Range(
        TKey from, TKey to, long fromMs, long toMs, bool backward = false)
    {
        byte[] first = _keys.Write(from);
        byte[] last = _keys.Write(to);
        return bytes.ScanTime(fromMs, toMs, backward)
            .Where(entry => KeyOrder.IsBetween(WindowKey.KeyOf(entry.Key), first, last))
            .Select(Read);
    }

    public IEnumerable<KeyValuePair<Windowed<TKey>, TValue>> All(bool backward = false) =>
        FetchAll(0, long.MaxValue, backward);

    public override void Restore(
        byte[] key, byte[]? value, long timestampMs, IReadOnlyList<RecordHeader> headers) => bytes.Set(
            key, WindowKey.StartOf(key), value is null ? null : format.FromLog(value, timestampMs, headers));

    /// <param name="key">The key of a window.</param>
    /// <param name="headers">The headers for the serde.</param>
    public Windowed<TKey> ReadKey(byte[] key, IReadOnlyList<RecordHeader> headers)
    {
        long start = WindowKey.StartOf(key);
        long end = start > long.MaxValue - windowSizeMs ? long.MaxValue : start + windowSizeMs;
        return new Windowed<TKey>(_keys.Read(WindowKey.KeyOf(key), headers), new Window(start, end));
    }

    public Maybe<TValue> ReadValue(byte[]? stored) => stored is null ? default : new Maybe<TValue>(format.Read(stored));

    protected override (ReadOnlyMemory<byte> Value, long TimestampMs, IReadOnlyList<RecordHeader> Headers) ToLog(
        byte[] stored, long nowMs) =>
        (format.ToLog(stored), format.TimestampOf(stored, nowMs), format.HeadersOf(stored));

    private KeyValuePair<Windowed<TKey>, TValue> Read(KeyValuePair<byte[], byte[]> entry) =>
        new(ReadKey(entry.Key, format.HeadersOf(entry.Value)), format.Read(entry.Value));
}
