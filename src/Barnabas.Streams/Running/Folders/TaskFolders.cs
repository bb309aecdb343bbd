using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// Opens and closes the stores of tasks on disk, if the application has a store engine. Shared by all workers.
/// </summary>
internal sealed class TaskFolders(StreamsOptions options) : IDisposable
{
    /// <summary>
    /// File with the changelog offsets, readable without opening the stores. Only used to report lags; the offsets in
    /// the stores themselves are authoritative.
    /// </summary>
    public const string Checkpoint = ".checkpoint";

    /// <summary>The directory of the store engine in that of a task.</summary>
    public const string Stores = "stores";

    /// <summary>The longest time between two cleanups. Timers do not support much longer times.</summary>
    private static readonly TimeSpan CleanupIntervalMax = TimeSpan.FromDays(1);

    private readonly Guid _inMemory = Guid.NewGuid();
    private readonly StateDirectory? _directory = options.StoreEngine is null
        ? null
        : StateDirectory.Open(options.StateDirectory, options.ApplicationId, options.Time);

    /// <summary>Identifies this instance in the group. With a store engine it stays the same after a restart.</summary>
    public Guid ProcessId => _directory?.ProcessId ?? _inMemory;

    /// <summary>How often the global stores were deleted because they were found damaged while in use.</summary>
    public int GlobalDamages { get; private set; }

    /// <summary>Opens the stores of a task; <paramref name="storage"/> is null if stores are in memory.</summary>
    /// <returns>False while another worker of this instance has the task.</returns>
    public bool TryOpen(TaskId task, out TaskStorage? storage)
    {
        storage = null;
        if (_directory is null)
        {
            return true;
        }

        if (_directory.TryTake(task) is not { } folder)
        {
            return false;
        }

        try
        {
            storage = Open(task, folder);
            return true;
        }
        catch
        {
            _directory.Release(task);
            throw;
        }
    }

    /// <summary>Closes the stores of a task. Uncommitted changes are discarded, and damaged stores deleted.</summary>
    public void Close(TaskId task, TaskStorage? storage)
    {
        if (storage is null)
        {
            return;
        }

        try
        {
            CloseTables(storage);
            if (storage.Damage is { } damage)
            {
                Discard(task, _directory!.FolderOf(task), damage);
                GlobalDamages += task == TaskId.Global ? 1 : 0;
            }
        }
        finally
        {
            _directory!.Release(task);
        }
    }

    /// <summary>
    /// Sums of the changelog offsets of the stores that no worker has open, so that the group can return their tasks to
    /// this instance.
    /// </summary>
    public Dictionary<TaskId, long> UnusedOffsetSums() => (_directory?.Unused() ?? []).ToDictionary(
        static task => task,
        task => OffsetCheckpoint.Read(Path.Combine(_directory!.FolderOf(task), Checkpoint)).Values.Sum());

    /// <summary>
    /// Periodically deletes the stores that no task has used for <see cref="StreamsOptions.StateCleanupDelay"/>.
    /// </summary>
    public async Task CleanAsync(CancellationToken stop)
    {
        TimeSpan interval = TimeSpan.FromTicks(Math.Min(options.StateCleanupDelay.Ticks, CleanupIntervalMax.Ticks));
        while (_directory is not null && !stop.IsCancellationRequested)
        {
            await Task.Delay(interval, options.Time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _directory.CleanUp(options.StateCleanupDelay);
        }
    }

    public void Dispose() => _directory?.Dispose();

    /// <summary>
    /// Opens the stores in a directory. If they are too old, those with a changelog are cleared when their task starts;
    /// corrupt ones are deleted at once.
    /// </summary>
    private TaskStorage Open(TaskId task, string folder)
    {
        TaskStorage? storage = null;
        try
        {
            storage = OpenTables(task, folder);
            long now = options.Time.UnixMilliseconds;
            if (storage.CurrentMs is { } current && now - current >= TaskStorage.AgeMaxMs)
            {
                storage.ForgetChangelogs(now);
            }

            return storage;
        }
        catch (Exception damage) when (damage is InvalidDataException or StoreDamagedException)
        {
            storage?.Dispose();
            Discard(task, folder, damage);
        }

        return OpenTables(task, folder);
    }

    private TaskStorage OpenTables(TaskId task, string folder) => new(
        options.StoreEngine!.Open(Path.Combine(folder, Stores)),
        Path.Combine(folder, Checkpoint),
        isGlobal: task == TaskId.Global);

    private void CloseTables(TaskStorage storage)
    {
        try
        {
            storage.Touch(options.Time.UnixMilliseconds);
            storage.WriteCheckpoint();
        }
        catch (StoreDamagedException)
        {
            // The storage remembers it.
        }
        finally
        {
            storage.Dispose();
        }
    }

    private void Discard(TaskId task, string folder, Exception damage)
    {
        string owner = task == TaskId.Global ? "The global stores" : $"The stores of task {task}";
        options.Warn(new ClientEvent(
            ClientEventLevel.Error,
            ClientEventKind.StoreDamaged,
            $"{owner} are deleted and restored from their changelogs; stores without one start empty. {damage.Message}")
        {
            Error = damage,
        });
        File.Delete(Path.Combine(folder, Checkpoint));
        string stores = Path.Combine(folder, Stores);
        if (Directory.Exists(stores))
        {
            Directory.Delete(stores, recursive: true);
        }
    }
}
