using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Writes records to an input topic of a topology under test.</summary>
public sealed class TestInputTopic<TKey, TValue>
{
    private readonly TopologyTestDriver _driver;
    private readonly string _topic;
    private readonly BytesOf<TKey> _keys;
    private readonly BytesOf<TValue> _values;

    internal TestInputTopic(TopologyTestDriver driver, string topic, ISerde<TKey> keySerde, ISerde<TValue> valueSerde)
    {
        _driver = driver;
        _topic = topic;
        _keys = new BytesOf<TKey>(keySerde, topic, isKey: true);
        _values = new BytesOf<TValue>(valueSerde, topic);
    }

    /// <summary>Writes a record and processes it. A null key or value is treated as missing.</summary>
    /// <param name="timestampMs">Milliseconds since the Unix epoch; null uses the clock of the driver.</param>
    public void Pipe(
        TKey key, TValue value, long? timestampMs = null, IReadOnlyList<RecordHeader>? headers = null) =>
        Pipe(new Record<TKey, TValue>(key, value, timestampMs ?? _driver.NowMs, headers));

    /// <summary>Writes a record and processes it.</summary>
    public void Pipe(Record<TKey, TValue> record) => _driver.Pipe(
        _topic, _keys.Borrow(record.MaybeKey, record.Headers)?.ToArray(),
        _values.Borrow(record.MaybeValue, record.Headers)?.ToArray(), record.TimestampMs, record.Headers);

    /// <summary>
    /// Writes a record without a value, which deletes its key in a table, and processes it. Also works if the value
    /// type cannot be null.
    /// </summary>
    /// <param name="timestampMs">Milliseconds since the Unix epoch; null uses the clock of the driver.</param>
    public void PipeDelete(TKey key, long? timestampMs = null) => Pipe(new Record<TKey, TValue>(
        new Maybe<TKey>(key), default, timestampMs ?? _driver.NowMs, null));
}
