using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Writes the records of a task to a topic.</summary>
internal sealed class SinkNode<TKey, TValue>(
    string name,
    TaskContext task,
    Func<Record<TKey, TValue>, RecordContext, string> topicOf,
    ISerde<TKey> keySerde,
    ISerde<TValue> valueSerde,
    IPartitioner<TKey, TValue>? partitioner,
    ErrorHandlers errors)
    : Node(name), IRecordInput<TKey, TValue>
{
    private readonly Dictionary<string, (BytesOf<TKey> Keys, BytesOf<TValue> Values)> _byTopic =
        new(StringComparer.Ordinal);

    private readonly RecordSender _sender = new(name);

    public override void AddChild(Node child) =>
        throw new TopologyException($"Sink {Name} cannot be the parent of {child.Name}.");

    public void Process(in Record<TKey, TValue> record)
    {
        string topic;
        ReadOnlyMemory<byte>? key;
        ReadOnlyMemory<byte>? value;
        try
        {
            topic = topicOf(record, task.Current);
            (BytesOf<TKey> keys, BytesOf<TValue> values) = BytesFor(topic);
            key = keys.Borrow(record.MaybeKey, record.Headers);
            value = values.Borrow(record.MaybeValue, record.Headers);
        }
        catch (Exception failure) when (errors.Skips(ErrorStage.Serialization, Name, task.Source, failure))
        {
            task.Drop(DropReason.Failed);
            return;
        }

        OutputRecord output = new(topic, key, value, record.TimestampMs)
        {
            Headers = record.Headers,
            Sender = task.KeepsSources ? new RecordSender(Name, task.Current, task.Source) : _sender,
        };
        task.Send(partitioner is null ? output : WithChoice(output, partitioner, record));
    }

    /// <summary>
    /// A separate method, because otherwise the closure would be allocated for every record, even without a
    /// partitioner.
    /// </summary>
    private static OutputRecord WithChoice(
        in OutputRecord output, IPartitioner<TKey, TValue> partitioner, Record<TKey, TValue> record)
    {
        string topic = output.Topic;
        return output with
        {
            ChoosePartition = count => partitioner.Choose(topic, record, count),
            ChooseSeveral = count => partitioner.ChooseSeveral(topic, record, count),
        };
    }

    private (BytesOf<TKey> Keys, BytesOf<TValue> Values) BytesFor(string topic)
    {
        if (!_byTopic.TryGetValue(topic, out (BytesOf<TKey> Keys, BytesOf<TValue> Values) bytes))
        {
            bytes = (new BytesOf<TKey>(keySerde, topic, isKey: true), new BytesOf<TValue>(valueSerde, topic));
            _byTopic.Add(topic, bytes);
        }

        return bytes;
    }
}
