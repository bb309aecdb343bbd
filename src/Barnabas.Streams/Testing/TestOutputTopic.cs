using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Reads the records that a topology under test has written to a topic.</summary>
public sealed class TestOutputTopic<TKey, TValue>
{
    private readonly TopologyTestDriver _driver;
    private readonly string _topic;
    private readonly BytesOf<TKey> _keys;
    private readonly BytesOf<TValue> _values;

    internal TestOutputTopic(TopologyTestDriver driver, string topic, ISerde<TKey> keySerde, ISerde<TValue> valueSerde)
    {
        _driver = driver;
        _topic = topic;
        _keys = new BytesOf<TKey>(keySerde, topic, isKey: true);
        _values = new BytesOf<TValue>(valueSerde, topic);
    }

    /// <summary>The number of records not yet read.</summary>
    public int Count => _driver.Count(_topic);

    /// <summary>Reads and removes the next record.</summary>
    /// <exception cref="InvalidOperationException">There are no more records.</exception>
    public Record<TKey, TValue> Read() => _driver.TryRead(_topic, out OutputRecord record)
        ? new Record<TKey, TValue>(
            _keys.Read(record.Key, record.Headers), _values.Read(record.Value, record.Headers),
            record.TimestampMs, record.Headers)
        : throw new InvalidOperationException($"There are no more records in {_topic}.");

    /// <summary>Reads and removes all records.</summary>
    public IReadOnlyList<Record<TKey, TValue>> ReadAll()
    {
        List<Record<TKey, TValue>> records = [];
        while (Count > 0)
        {
            records.Add(Read());
        }

        return records;
    }
}
