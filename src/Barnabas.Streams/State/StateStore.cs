using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// Base class of all stores: handles logging and caching of changes. Without a cache, a change is logged at once and
/// forwarded by the processor that made it. With a cache, both happen at the next flush, and <see cref="OnFlush"/>
/// forwards.
/// </summary>
internal abstract class StateStore : IStateStore
{
    private readonly StoreCache? _cache;

    protected StateStore(StoreOptions options, TaskContext task)
    {
        Options = options;
        Task = task;
        _cache = options.Caching ? new StoreCache(task.CacheBudget) : null;
    }

    public string Name => Options.Name;

    /// <summary>
    /// Whether changes are forwarded by <see cref="OnFlush"/> instead of the processor that makes them.
    /// </summary>
    public bool ForwardsOnFlush => _cache is not null && OnFlush is not null;

    /// <summary>
    /// Called for each changed entry when the cache is flushed. The task's current record context is then that of the
    /// change.
    /// </summary>
    public Action<CachedChange>? OnFlush { get; set; }

    /// <summary>
    /// Whether <see cref="OnFlush"/> uses the previous values. Otherwise they may be
    /// <see cref="IOrderedBytes.Unread"/>.
    /// </summary>
    public bool FlushesOldValues { get; set; }

    public bool IsLogged => Options.Logging;

    /// <summary>Whether the store is restored from a source topic of the task instead of a changelog.</summary>
    public bool ReadsSource => Options.ReadsSource;

    /// <summary>The changelog topic.</summary>
    public string ChangelogTopic => Options.ChangelogTopic;

    protected TaskContext Task { get; }

    protected StoreOptions Options { get; }

    /// <summary>Whether there are changes for <see cref="Flush"/>.</summary>
    public virtual bool HasChanges => _cache is { IsEmpty: false };

    /// <summary>Logs and forwards the cached changes.</summary>
    public virtual void Flush()
    {
        if (_cache is null)
        {
            return;
        }

        RecordContext current = Task.Current;
        IInputRecord? input = Task.Input;

        // The changes come from earlier records, so an error is not the fault of the current one.
        Task.Input = null;
        try
        {
            foreach (CachedChange change in _cache.Take())
            {
                byte[]? before = BeforeOf(change);

                // A key that was added and deleted between two flushes was never visible downstream.
                if (OnFlush is not null && before is null && change.After is null)
                {
                    continue;
                }

                Task.Current = change.Context;
                Log(change.Key, change.After);
                OnFlush?.Invoke(change with { Before = before });
            }
        }
        finally
        {
            Task.Current = current;
            Task.Input = input;
        }
    }

    /// <summary>Applies a changelog record while the store is restored.</summary>
    public abstract void Restore(byte[] key, byte[]? value, long timestampMs, IReadOnlyList<RecordHeader> headers);

    /// <summary>Discards the cached changes, so that they no longer use the cache budget of the worker.</summary>
    public void Close() => _cache?.Take();

    /// <summary>Must be called after each change of the content; logs or caches the change.</summary>
    protected void Changed(byte[] key, byte[]? before, byte[]? after)
    {
        if (_cache is null)
        {
            Log(key, after);
            return;
        }

        _cache.Remember(key, before, after, Task.Current);
        if (_cache.MustFlush)
        {
            Flush();
        }
    }

    /// <summary>
    /// Reads the value of a key at the last flush, for a change whose previous value is
    /// <see cref="IOrderedBytes.Unread"/>.
    /// </summary>
    protected virtual byte[]? ReadBefore(byte[] key) => null;

    /// <summary>Converts a stored value to the value, timestamp and headers of a changelog record.</summary>
    protected virtual (ReadOnlyMemory<byte> Value, long TimestampMs, IReadOnlyList<RecordHeader> Headers) ToLog(
        byte[] stored, long nowMs) => (stored, nowMs, []);

    /// <summary>
    /// The value at the last flush. It is still on disk, because every commit begins with a flush, and it is read only
    /// if it matters.
    /// </summary>
    private byte[]? BeforeOf(in CachedChange change) => ReferenceEquals(change.Before, IOrderedBytes.Unread)
        && OnFlush is not null && (FlushesOldValues || change.After is null)
        ? ReadBefore(change.Key)
        : change.Before;

    private void Log(byte[] key, byte[]? stored)
    {
        if (!Options.Logging)
        {
            return;
        }

        if (stored is null)
        {
            Task.Log(Options.ChangelogTopic, key, null, Task.TimestampMs, Options.KeepsHeaders ? Task.Headers : []);
            return;
        }

        (ReadOnlyMemory<byte> value, long timestamp, IReadOnlyList<RecordHeader> headers) =
            ToLog(stored, Task.TimestampMs);
        Task.Log(Options.ChangelogTopic, key, value, timestamp, headers);
    }
}
