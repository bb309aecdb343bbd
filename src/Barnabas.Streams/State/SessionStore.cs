using System.Diagnostics.CodeAnalysis;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>A session store over ordered bytes with expiration.</summary>
internal sealed class SessionStore<TKey, TValue>(
    StoreOptions options, TaskContext task, TimedBytes bytes, ISerde<TKey> keySerde, IValueFormat<TValue> format)
    : StateStore(options, task), ISessionStore<TKey, TValue>
{
    private readonly BytesOf<TKey> _keys = new(keySerde, options.ChangelogTopic, isKey: true);

    public bool TryGet(TKey key, Window session, [MaybeNullWhen(false)] out TValue value)
    {
        byte[]? stored = bytes.Get(SessionKey.Of(_keys.Write(key), session.StartMs, session.EndMs), session.EndMs);
        value = stored is null ? default : format.Read(stored);
        return stored is not null;
    }

    public void Put(Windowed<TKey> session, TValue value) => Put(session, new Maybe<TValue>(value));

    public void Remove(Windowed<TKey> session) => Put(session, default(Maybe<TValue>));

    public void Put(Windowed<TKey> session, Maybe<TValue> value)
    {
        byte[] key = SessionKey.Of(_keys.Write(session.Key), session.Window.StartMs, session.Window.EndMs);
        byte[]? after = value.HasValue ? format.Write(value.Value) : null;
        byte[]? before = bytes.Exchange(key, session.Window.EndMs, after, out bool expired);
        if (expired)
        {
            Task.Drop(DropReason.Late);
        }

        Changed(key, before, after);
    }

    public IEnumerable<KeyValuePair<Windowed<TKey>, TValue>> FindSessions(
        TKey key, long earliestEndMs, long latestStartMs, bool backward = false)
    {
        byte[] keyBytes = _keys.Write(key);
        byte[] from = SessionKey.Of(keyBytes, 0, Math.Max(0, earliestEndMs));
        byte[] until = KeyOrder.After(SessionKey.Of(keyBytes, long.MaxValue, long.MaxValue));
        foreach (KeyValuePair<byte[], byte[]> entry in bytes.Scan(from, until, backward))
        {
            // The range can also contain longer keys that start with this one.
            Window session = SessionKey.WindowOf(entry.Key);
            if (entry.Key.Length == from.Length && session.StartMs <= latestStartMs && !bytes.IsExpired(session.EndMs))
            {
                yield return new KeyValuePair<Windowed<TKey>, TValue>(
                    new Windowed<TKey>(key, session), format.Read(entry.Value));
            }
        }
    }

    public IEnumerable<KeyValuePair<Windowed<TKey>, TValue>> FetchAll(long earliestEndMs, long latestEndMs) =>
        bytes.ScanTime(earliestEndMs, latestEndMs, false).Select(Read);

    public IEnumerable<KeyValuePair<Windowed<TKey>, TValue>> Range(
        TKey from, TKey to, long earliestEndMs, long latestStartMs, bool backward = false)
    {
        byte[] first = _keys.Write(from);
        byte[] last = _keys.Write(to);
        return bytes.ScanTime(earliestEndMs, long.MaxValue, backward)
            .Where(entry => KeyOrder.IsBetween(SessionKey.KeyOf(entry.Key), first, last)
                && SessionKey.WindowOf(entry.Key).StartMs <= latestStartMs)
            .Select(Read);
    }

    public IEnumerable<KeyValuePair<Windowed<TKey>, TValue>> Fetch(TKey key, bool backward = false) =>
        FindSessions(key, 0, long.MaxValue, backward);

    public override void Restore(
        byte[] key, byte[]? value, long timestampMs, IReadOnlyList<RecordHeader> headers) => bytes.Set(
            key, SessionKey.WindowOf(key).EndMs, value is null ? null : format.FromLog(value, timestampMs, headers));

    /// <param name="key">The key of a session.</param>
    /// <param name="headers">The headers for the serde.</param>
    public Windowed<TKey> ReadKey(byte[] key, IReadOnlyList<RecordHeader> headers) =>
        new(_keys.Read(SessionKey.KeyOf(key), headers), SessionKey.WindowOf(key));

    public Maybe<TValue> ReadValue(byte[]? stored) => stored is null ? default : new Maybe<TValue>(format.Read(stored));

    protected override (ReadOnlyMemory<byte> Value, long TimestampMs, IReadOnlyList<RecordHeader> Headers) ToLog(
        byte[] stored, long nowMs) =>
        (format.ToLog(stored), format.TimestampOf(stored, nowMs), format.HeadersOf(stored));

    private KeyValuePair<Windowed<TKey>, TValue> Read(KeyValuePair<byte[], byte[]> entry) =>
        new(ReadKey(entry.Key, format.HeadersOf(entry.Value)), format.Read(entry.Value));
}
