using System.Globalization;

using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>A set of partitions in a file, with one line <c>topic partition</c> for each.</summary>
internal static class PartitionLines
{
    public static IEnumerable<string> Of(IEnumerable<TopicPartition> ids) =>
        ids.Select(static id => $"{id.Topic} {id.Partition}").Order(StringComparer.Ordinal);

    public static IEnumerable<TopicPartition> Parse(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            if (line.Split(' ') is [var topic, var text]
                && int.TryParse(text, CultureInfo.InvariantCulture, out int number))
            {
                yield return new TopicPartition(topic, number);
            }
        }
    }
}
