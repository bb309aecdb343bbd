using System.Globalization;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Reports logs whose retention by time waits for a timestamp in the future, once per segment. One caller at a time.
/// </summary>
internal sealed class BlockedRetention
{
    private Dictionary<TopicPartition, Offset> _reported = [];
    private Dictionary<TopicPartition, Offset> _blocked = [];

    public event Action<TopicPartition, string>? Found;

    /// <summary>To be called with the result of each log in a round of retention.</summary>
    public void Add(PartitionLog log, in RetentionResult result, long nowMs)
    {
        if (result.FutureTimestamp is not { } timestamp)
        {
            return;
        }

        Offset segment = log.Contents.Segments.All[0].BaseOffset;
        _blocked[log.Partition] = segment;
        if (!_reported.TryGetValue(log.Partition, out Offset known) || known != segment)
        {
            Found?.Invoke(log.Partition, string.Create(
                CultureInfo.InvariantCulture,
                $"Segment {segment} has the timestamp {timestamp}, {(timestamp - nowMs) / 1000} s in the future. "
                + $"Until then, retention.ms deletes neither it nor any later segment; delete-records and "
                + $"retention.bytes do. Set message.timestamp.after.max.ms to refuse such records"));
        }
    }

    /// <summary>Forgets logs that are no longer blocked, or no longer exist.</summary>
    public void EndRound() => (_reported, _blocked) = (_blocked, []);
}
