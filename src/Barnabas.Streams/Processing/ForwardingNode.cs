using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>A node with child nodes, to which it forwards records.</summary>
internal abstract class ForwardingNode<TKey, TValue>(string name, TaskContext task) : Node(name)
{
    private IRecordInput<TKey, TValue>[] _children = [];
    private string[] _names = [];

    public bool HasChildren => _children.Length > 0;

    protected TaskContext Task => task;

    public override void AddChild(Node child)
    {
        if (child is not IRecordInput<TKey, TValue> input)
        {
            throw new TopologyException(
                $"Node {child.Name} does not accept keys of type {typeof(TKey)} and values of type {typeof(TValue)}, "
                + $"which its parent {Name} forwards.");
        }

        _children = [.. _children, input];
        _names = [.. _names, child.Name];
    }

    public void Forward(in Record<TKey, TValue> record)
    {
        (long timestampMs, IReadOnlyList<RecordHeader> headers) = (task.TimestampMs, task.Headers);
        foreach (IRecordInput<TKey, TValue> child in _children)
        {
            task.Forwards(record.TimestampMs, record.Headers);
            child.Process(record);
        }

        task.Forwards(timestampMs, headers);
    }

    public void Forward(in Record<TKey, TValue> record, string childName)
    {
        int index = Array.IndexOf(_names, childName);
        if (index < 0)
        {
            throw new StreamsException($"Node {Name} has no child node {childName}.");
        }

        (long timestampMs, IReadOnlyList<RecordHeader> headers) = (task.TimestampMs, task.Headers);
        task.Forwards(record.TimestampMs, record.Headers);
        _children[index].Process(record);
        task.Forwards(timestampMs, headers);
    }
}
