namespace Barnabas.Storage;

/// <summary>
/// The logs of a directory for which housekeeping has work, so that it never visits idle ones. A log is in the list at
/// most once: see <see cref="LogState.RequestHousekeeping"/>. From any thread.
/// </summary>
internal sealed class ChangedLogs
{
    private readonly Lock _gate = new();
    private readonly List<PartitionLog> _logs = [];
    private int _configurations;

    /// <summary>How often a log got a new configuration.</summary>
    public int Configurations => Volatile.Read(ref _configurations);

    /// <summary>A full fence.</summary>
    public void OnConfigured() => Interlocked.Increment(ref _configurations);

    public void Add(PartitionLog log)
    {
        lock (_gate)
        {
            _logs.Add(log);
        }
    }

    /// <summary>Empties the list. Returns the logs that are online; their next change adds them again.</summary>
    public List<PartitionLog> Take()
    {
        List<PartitionLog> taken;
        lock (_gate)
        {
            taken = [.. _logs];
            _logs.Clear();
        }

        taken.RemoveAll(static log => log.OfflineReason is not null);
        taken.ForEach(static log => log.BeginHousekeeping());
        return taken;
    }
}
