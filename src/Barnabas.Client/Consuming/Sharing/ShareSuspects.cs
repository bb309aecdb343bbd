using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Finds the records that may have crashed the workers they were delivered to. Those are handled one at a time, and
/// nothing is fetched meanwhile. Thread-safe.
/// </summary>
/// <remarks>
/// A crash costs every acquired record a delivery, also one that is only waiting, so the order matters. The highest
/// delivery count goes first. Equal counts go forwards if they are odd and backwards if they are even. A record that
/// is always delivered with the culprit thus gets its turn first in one of two deliveries, whichever worker has it.
/// </remarks>
internal sealed class ShareSuspects
{
    /// <summary>Brokers, too, do not isolate an earlier delivery, whatever the limit.</summary>
    public const int DeliveryCountMin = 3;

    private const int ClearedMax = 10_000;

    private readonly Lock _gate = new();
    private readonly HashSet<(TopicIdPartition Source, long Offset)> _cleared = [];

    /// <summary>The record's handler has failed or is stuck, and this worker has survived that.</summary>
    public void Clear(AcquiredRecord record)
    {
        lock (_gate)
        {
            if (_cleared.Count == ClearedMax)
            {
                _cleared.Clear();
            }

            _cleared.Add((record.Source, record.Offset));
        }
    }

    public bool Contains(AcquiredRecord record)
    {
        lock (_gate)
        {
            return record.DeliveryCount >= DeliveryCountMin && !_cleared.Contains((record.Source, record.Offset));
        }
    }

    /// <summary>The suspect to handle next; null if there is none.</summary>
    public AcquiredRecord? Next(IEnumerable<AcquiredRecord> records)
    {
        IGrouping<short, AcquiredRecord>? highest = records.Where(Contains)
            .GroupBy(static record => record.DeliveryCount)
            .MaxBy(static equal => equal.Key);
        return highest is null ? null
            : highest.Key % 2 == 1 ? highest.MinBy(static record => (record.Source, record.Offset))
            : highest.MaxBy(static record => (record.Source, record.Offset));
    }
}
