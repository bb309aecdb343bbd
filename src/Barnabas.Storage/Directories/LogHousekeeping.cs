using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Periodic work for all logs, on blocking mailboxes: flushes, checkpoints, retention, removal of deleted files,
/// expiration of producers, files for the next segments.
/// </summary>
public sealed class LogHousekeeping
{
    private readonly DirectoryHousekeeping[] _used;
    private readonly (LogDirectory Directory, IMailbox Mailbox)[] _withEpoch;
    private readonly LogHousekeepingIntervals _intervals;

    /// <param name="used">The directories that the node writes to, with that of the metadata log.</param>
    /// <param name="mailbox">A blocking mailbox with one thread, used by nobody else.</param>
    public LogHousekeeping(
        LogDirectories directories,
        IEnumerable<LogDirectory> used,
        TimeProvider time,
        IMailbox mailbox,
        LogHousekeepingIntervals intervals)
        : this(directories, used, time, intervals, () => mailbox)
    {
    }

    /// <param name="used">The directories that the node writes to, with that of the metadata log.</param>
    /// <param name="createMailbox">
    /// Returns a blocking mailbox with one thread for each directory, so that a hanging disk holds up no other.
    /// </param>
    public LogHousekeeping(
        LogDirectories directories,
        IEnumerable<LogDirectory> used,
        TimeProvider time,
        LogHousekeepingIntervals intervals,
        Func<IMailbox> createMailbox)
    {
        _intervals = intervals;
        _used = [.. used.Select(directory => new DirectoryHousekeeping(directories, directory, time, createMailbox()))];
        _withEpoch = [.. directories.All.Select(directory =>
            (directory, Array.Find(_used, rounds => rounds.Directory == directory)?.Mailbox ?? createMailbox()))];
    }

    /// <summary>To be called once. From any thread.</summary>
    public void Start() => Array.ForEach(_used, rounds => rounds.Start(_intervals));

    /// <summary>Writes the epoch of the registered broker to all directories. From any thread.</summary>
    public void RecordBrokerEpoch(long epoch)
    {
        foreach ((LogDirectory directory, IMailbox mailbox) in _withEpoch)
        {
            mailbox.Post(new ActionItem(() => directory.WriteBrokerEpoch(epoch)));
        }
    }

    /// <summary>Does not wait for the current round. From any thread.</summary>
    public void Stop() => Array.ForEach(_used, static rounds => rounds.Stop());
}
