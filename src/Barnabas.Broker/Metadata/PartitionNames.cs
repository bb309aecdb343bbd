using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Any number of partitions in a log message: the first few by name, and how many more there are.</summary>
internal sealed class PartitionNames
{
    private const int NamesMax = 5;

    private readonly List<TopicPartition> _named = [];
    private int _count;

    public static string Of(IEnumerable<TopicPartition> partitions)
    {
        PartitionNames names = new();
        foreach (TopicPartition partition in partitions)
        {
            names.Add(partition);
        }

        return names.ToString();
    }

    public void Add(TopicPartition partition)
    {
        if (_count++ < NamesMax)
        {
            _named.Add(partition);
        }
    }

    public override string ToString() =>
        string.Join(", ", _named) + (_count > NamesMax ? $" and {_count - NamesMax} more partitions" : "");
}
