using System.Diagnostics.CodeAnalysis;
using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The logs of a directory: open ones, those that were found at startup and not opened yet, and future ones (copies
/// that are moving here from another directory). From any thread; does not access the disk.
/// </summary>
internal sealed class DirectoryLogs
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TopicPartition, PartitionLog> _open = [];
    private readonly HashSet<TopicPartition> _unopened;
    private readonly Dictionary<TopicPartition, PartitionLog> _futures = [];
    private readonly Dictionary<TopicPartition, string> _unopenedFutures;
    private readonly List<PartitionLog> _created = [];
    private readonly List<PartitionLog> _perhapsCreated = [];

    // Cached until a log is added or removed.
    private PartitionLog[]? _served;
    private PartitionLog[]? _all;
    private (PartitionLog[] Logs, int Configurations)? _compacted;

    public DirectoryLogs(DirectoryState found)
    {
        _unopened = [.. found.Partitions];
        _unopenedFutures = new(found.Futures);
    }

    /// <summary>The open logs, without future ones.</summary>
    public IReadOnlyList<PartitionLog> Served
    {
        get
        {
            lock (_gate)
            {
                return _served ??= [.. _open.Values];
            }
        }
    }

    /// <summary>Every log begins in this list.</summary>
    public ChangedLogs Changed { get; } = new();

    /// <summary>The logs in <see cref="Served"/> whose <c>cleanup.policy</c> contains <c>compact</c>.</summary>
    public IReadOnlyList<PartitionLog> Compacted
    {
        get
        {
            lock (_gate)
            {
                int configurations = Changed.Configurations;
                if (_compacted?.Configurations != configurations)
                {
                    _compacted = ([.. _open.Values.Where(static log => log.Config.Append.IsCompacted)], configurations);
                }

                return _compacted.Value.Logs;
            }
        }
    }

    /// <summary>The open logs, including future ones.</summary>
    public IReadOnlyList<PartitionLog> All
    {
        get
        {
            lock (_gate)
            {
                return _all ??= [.. _open.Values, .. _futures.Values];
            }
        }
    }

    /// <summary>The number of logs, opened or not, including future ones.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _open.Count + _unopened.Count + _futures.Count + _unopenedFutures.Count;
            }
        }
    }

    public bool HasUnopened
    {
        get
        {
            lock (_gate)
            {
                return _unopened.Count + _unopenedFutures.Count > 0;
            }
        }
    }

    public PartitionLog? Find(TopicPartition partition)
    {
        lock (_gate)
        {
            return _open.GetValueOrDefault(partition);
        }
    }

    public PartitionLog? FindFuture(TopicPartition partition)
    {
        lock (_gate)
        {
            return _futures.GetValueOrDefault(partition);
        }
    }

    /// <summary>Future logs that were found at startup and not opened yet.</summary>
    public IReadOnlyList<TopicPartition> UnopenedFutures
    {
        get
        {
            lock (_gate)
            {
                return [.. _unopenedFutures.Keys];
            }
        }
    }

    /// <summary>True if a future log was found at startup and not opened yet.</summary>
    public bool HasUnopenedFuture(TopicPartition partition, [NotNullWhen(true)] out string? name)
    {
        lock (_gate)
        {
            return _unopenedFutures.TryGetValue(partition, out name);
        }
    }

    /// <summary>True if there are files of this partition, other than a future log.</summary>
    public bool Contains(TopicPartition partition)
    {
        lock (_gate)
        {
            return _open.ContainsKey(partition) || _unopened.Contains(partition);
        }
    }

    public bool IsUnopened(TopicPartition partition)
    {
        lock (_gate)
        {
            return _unopened.Contains(partition);
        }
    }

    /// <summary>
    /// The files exist now, but there is no log yet. If it cannot be opened, they can still be deleted.
    /// </summary>
    public void AddUnopened(in LogIdentity identity)
    {
        lock (_gate)
        {
            if (identity.IsFuture)
            {
                _unopenedFutures[identity.Partition] = identity.Directory[(identity.Directory.LastIndexOf('/') + 1)..];
            }
            else
            {
                _unopened.Add(identity.Partition);
            }
        }
    }

    /// <param name="isCreated">The directory of the log is not durable yet.</param>
    /// <param name="isPerhapsCreated">
    /// The directory may not be durable. Syncing it can wait, so that it does not delay the startup.
    /// </param>
    public void Add(PartitionLog log, bool isCreated, bool isPerhapsCreated)
    {
        lock (_gate)
        {
            Forget(log.Partition, log.Identity.IsFuture);
            (log.Identity.IsFuture ? _futures : _open).Add(log.Partition, log);
            Changed.Add(log);
            if (isCreated || isPerhapsCreated)
            {
                (isCreated ? _created : _perhapsCreated).Add(log);
            }
        }
    }

    /// <summary>
    /// Replaces a future log by the partition's log. <see cref="All"/> contains one of the two at any time.
    /// </summary>
    public void Promote(PartitionLog log)
    {
        lock (_gate)
        {
            Forget(log.Partition, isFuture: true);
            _open.Add(log.Partition, log);
            Changed.Add(log);
            _created.Add(log);
        }
    }

    /// <summary>
    /// Removes a partition from the list. Returns the name of its directory and its log, if it was open; null if there
    /// is none.
    /// </summary>
    /// <param name="onlyIf">Removes the partition only if this is its log.</param>
    public (string? DirectoryName, PartitionLog? Log)? Take(
        TopicPartition partition, bool isFuture, PartitionLog? onlyIf = null)
    {
        lock (_gate)
        {
            PartitionLog? log = (isFuture ? _futures : _open).GetValueOrDefault(partition);
            if (onlyIf is not null && !ReferenceEquals(log, onlyIf))
            {
                return null;
            }

            string? name = isFuture
                ? log?.Identity.Directory[(log.Identity.Directory.LastIndexOf('/') + 1)..]
                    ?? _unopenedFutures.GetValueOrDefault(partition)
                : PartitionDirectoryName.Of(partition);
            return Forget(partition, isFuture) ? (name, log) : null;
        }
    }

    /// <summary>The logs whose directories are not durable yet. They stay in the list.</summary>
    public PartitionLog[] Created()
    {
        lock (_gate)
        {
            return [.. _created];
        }
    }

    /// <summary>
    /// The directories of the first <paramref name="count"/> logs in <see cref="Created"/> are durable.
    /// </summary>
    public void ForgetCreated(int count)
    {
        lock (_gate)
        {
            _created.RemoveRange(0, count);
        }
    }

    public void AddPerhapsCreated()
    {
        lock (_gate)
        {
            _created.AddRange(_perhapsCreated);
            _perhapsCreated.Clear();
        }
    }

    private bool Forget(TopicPartition partition, bool isFuture)
    {
        _served = null;
        _all = null;
        _compacted = null;
        return isFuture
            ? _futures.Remove(partition) | _unopenedFutures.Remove(partition)
            : _open.Remove(partition) | _unopened.Remove(partition);
    }
}
