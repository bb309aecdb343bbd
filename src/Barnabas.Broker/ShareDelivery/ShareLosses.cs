using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// The records that share groups have recently passed without processing them, for <c>barnabas why</c>. They outlast
/// the share partition, which is closed with its last session. From any thread.
/// </summary>
internal sealed class ShareLosses(TimeProvider time)
{
    /// <summary>A new entry beyond this number replaces the older half.</summary>
    private const int EntriesMax = 10_000;

    /// <summary>An entry expires this long after the last addition.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();

    private Dictionary<(string Group, TopicPartition Partition, string Code), (long Count, MonotonicTime At)> _losses =
        [];

    /// <param name="code">One of <see cref="GroupReasonCodes"/>.</param>
    public void Add(string group, TopicPartition partition, string code, long count)
    {
        if (count <= 0)
        {
            return;
        }

        MonotonicTime now = time.Monotonic;
        lock (_lock)
        {
            bool goesOn = _losses.TryGetValue((group, partition, code), out var last) && now - last.At < Retention;
            _losses[(group, partition, code)] = (count + (goesOn ? last.Count : 0), now);
            if (_losses.Count > EntriesMax)
            {
                _losses = _losses.OrderBy(entry => now - entry.Value.At).Take(EntriesMax / 2).ToDictionary();
            }
        }
    }

    public List<NodeReason> Of(string group)
    {
        MonotonicTime now = time.Monotonic;
        lock (_lock)
        {
            return
            [
                .. _losses.Where(entry => entry.Key.Group == group && now - entry.Value.At < Retention)
                    .Select(entry => new NodeReason(entry.Key.Code, TextOf(entry.Key.Code))
                    {
                        Group = group,
                        Topic = entry.Key.Partition.Topic,
                        Partition = entry.Key.Partition.Partition,
                        Count = entry.Value.Count,
                        AgeMs = (long)(now - entry.Value.At).TotalMilliseconds,
                    }),
            ];
        }
    }

    private static string TextOf(string code) => code switch
    {
        GroupReasonCodes.RecordsUndeliverable =>
            "they were released or timed out share.delivery.count.limit times, and the group had no dead-letter topic",
        GroupReasonCodes.RecordsRejected => "members rejected them, and the group had no dead-letter topic",
        GroupReasonCodes.RecordsDeleted => "retention or delete-records removed them before they were processed",
        GroupReasonCodes.RecordsMissing => "segment files of the leader were deleted or truncated",
        GroupReasonCodes.RecordsSkipped =>
            "the group had no start offset, and share.auto.offset.reset chose a later one",
        _ => "they waited for the dead-letter topic, and were given up or are no longer in the log",
    };
}
