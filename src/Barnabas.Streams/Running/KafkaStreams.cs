using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// An instance of a streams application. Instances with the same <see cref="StreamsOptions.ApplicationId"/> share the
/// tasks, and take over the tasks of instances that stop or fail.
/// </summary>
/// <remarks>
/// All members are thread-safe. Processors and lambdas of one task are never called concurrently; those of different
/// tasks may be.
/// </remarks>
public sealed class KafkaStreams
{
    private readonly Topology _topology;
    private readonly StreamsOptions _options;
    private readonly Lock _gate = new();
    private WorkerPool? _pool;
    private GlobalTables? _global;
    private SourceTopics? _sources;
    private bool _isPaused;

    /// <summary>Creates an instance without connecting to the cluster.</summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    public KafkaStreams(Topology topology, StreamsOptions options)
    {
        ArgumentNullException.ThrowIfNull(topology);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentException.ThrowIfNullOrEmpty(options.ApplicationId);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Workers, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(options.CacheBytesMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.BufferedRecordsMax, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(options.StandbyReplicas);
        ArgumentOutOfRangeException.ThrowIfNegative(options.WarmupReplicasMax);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.StateCleanupDelay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfNegative(options.StopTimeout?.Ticks ?? 0, nameof(options.StopTimeout));
        if (options.IsExactlyOnce)
        {
            // Otherwise the cluster would abort each transaction before its commit.
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(
                options.CommitEvery, options.ProducerOptions(null, static _ => { }).TransactionTimeout,
                nameof(options.CommitInterval));
        }

        _topology = topology;
        _options = options;
    }

    /// <summary>The current state of the instance.</summary>
    public StreamsState State { get; private set; }

    /// <summary>
    /// Number of records that remain to be read until all stores are restored, also global ones, as far as is known; 0
    /// if nothing is being restored.
    /// </summary>
    public long RecordsToRestore =>
        Workers.Sum(static worker => worker.RecordsToRestore) + (_global?.RecordsToRestore ?? 0);

    /// <summary>
    /// Number of input records available to the tasks of this instance and not yet processed. Updated about once per
    /// second.
    /// </summary>
    public long Lag => LagBySubtopology.Values.Sum();

    /// <summary>
    /// The tasks of this instance, with the lags of their stores. Updated about once per second. Those of other
    /// instances are in <see cref="Instances"/>.
    /// </summary>
    public IReadOnlyList<LocalTask> Tasks =>
        [.. Workers.SelectMany(static worker => worker.Tasks).OrderBy(static task => task.Id)];

    /// <summary>
    /// Names the record at which a processor or an asynchronous operation has held up a worker for longer than
    /// <c>max.poll.interval.ms</c>, so that it has lost its tasks; null if there is none. For health checks.
    /// </summary>
    public string? Stuck =>
        Workers.Select(static worker => worker.Stuck).FirstOrDefault(static item => item is not null);

    /// <summary>The address at which this instance answers others; null for none.</summary>
    internal HostInfo? Address => _options.ApplicationServer is { } server ? HostInfo.Parse(server) : null;

    internal TimeProvider Time => _options.Time;

    internal IReadOnlyDictionary<int, long> LagBySubtopology => Workers.SelectMany(static worker => worker.Lags)
        .GroupBy(static entry => entry.Key)
        .ToDictionary(static lags => lags.Key, static lags => lags.Sum(static entry => entry.Value));

    /// <summary>
    /// Runs the instance until it is stopped or fails. Creates missing internal topics first. If the cluster is
    /// unavailable, waits for it.
    /// </summary>
    /// <param name="stop">
    /// Stops the instance: processed records are committed, and other instances take over the tasks. The returned task
    /// then completes without an exception, within <see cref="StreamsOptions.StopTimeout"/>.
    /// </param>
    /// <exception cref="InvalidOperationException">The instance was started before.</exception>
    /// <exception cref="StreamsException">
    /// A source topic is missing, or a processor failed; the inner exception is then that of the processor.
    /// </exception>
    /// <exception cref="KafkaException">The cluster returned an error that cannot be retried.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        lock (_gate)
        {
            if (State != StreamsState.Created)
            {
                throw new InvalidOperationException("An instance can be run only once.");
            }

            Set(StreamsState.Starting);
        }

        StreamsState end = StreamsState.Failed;
        using StopLimits limits = new(_options, stop);
        try
        {
            // A processor that does not return keeps its worker and the stores open, but not the caller waiting.
            await RunRestoringAsync(stop, limits.Deadline).WaitAsync(limits.Abandon).ConfigureAwait(false);
            end = StreamsState.Stopped;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            end = StreamsState.Stopped;
        }
        catch (KafkaException error) when (error.ErrorCode == ErrorCode.InconsistentGroupProtocol)
        {
            throw new StreamsException(
                $"Group {_options.ApplicationId} has members that are not instances of this application.", error);
        }
        finally
        {
            lock (_gate)
            {
                _pool = null;
                _global = null;
                Set(end);
            }

            await _options.FinishEventsAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Queries a store in each task of this instance that has it. Each task holds the keys of its own partition.
    /// </summary>
    /// <typeparam name="TStore">
    /// The type of the store to query, such as <see cref="IReadOnlyKeyValueStore{TKey, TValue}"/>.
    /// </typeparam>
    /// <typeparam name="TResult">The type of the result.</typeparam>
    /// <param name="query">The name of the store, optionally with a partition and standby tasks.</param>
    /// <param name="question">
    /// The query. Called for one task after the other, between two records, so it must be short. It must not return
    /// anything that reads the store later, such as an unfinished enumeration.
    /// </param>
    /// <param name="cancellation">Cancels the wait for the results.</param>
    /// <returns>
    /// The results by partition. Empty if no task with this store runs here; a global store gives one result, for
    /// partition -1.
    /// </returns>
    /// <exception cref="StreamsException">
    /// The topology has no store with this name, or it is not a <typeparamref name="TStore"/>.
    /// </exception>
    public async Task<IReadOnlyDictionary<int, TResult>> QueryAsync<TStore, TResult>(
        StoreQuery query, Func<TStore, TResult> question, CancellationToken cancellation = default)
        where TStore : class
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(question);
        if (!_topology.Stores.ContainsKey(query.Store) && !_topology.GlobalStores.ContainsKey(query.Store))
        {
            throw new StreamsException(
                $"The topology has no store {query.Store}. "
                + $"Its stores are: {string.Join(", ", _topology.Stores.Keys.Concat(_topology.GlobalStores.Keys))}.");
        }

        Lock asking = new();
        if (_global?.View(query.Store) is { } global)
        {
            return new Dictionary<int, TResult> { [-1] = Read(global) };
        }

        // All are asked before any answer is awaited: a worker that is busy with a record holds up only its own tasks.
        using var left = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        List<Task<List<(int Partition, TResult Result)>>> responses =
            [.. Workers.Select(worker => worker.QueryAsync(query, Read, left.Token))];
        Dictionary<int, TResult> results = [];
        try
        {
            while (responses.Count > 0 && (query.Partition is null || results.Count == 0))
            {
                Task<List<(int Partition, TResult Result)>> response =
                    await Task.WhenAny(responses).WaitAsync(cancellation).ConfigureAwait(false);
                responses.Remove(response);
                foreach ((int partition, TResult result) in await response.ConfigureAwait(false))
                {
                    results[partition] = result;
                }
            }
        }
        finally
        {
            await left.CancelAsync().ConfigureAwait(false);
        }

        return results;

        TResult Read(StateStore found)
        {
            TStore store = found as TStore
                ?? throw new StreamsException($"Store {query.Store} is not a {typeof(TStore)}.");

            // Several workers may be between two records at the same time.
            lock (asking)
            {
                return question(store);
            }
        }
    }

    /// <summary>
    /// The instances that have an <see cref="StreamsOptions.ApplicationServer"/>, as of the last rebalance. Empty until
    /// this instance has joined the group.
    /// </summary>
    public IReadOnlyList<StreamsInstance> Instances => Map?.Instances() ?? [];

    /// <summary>Finds the instance that holds a key of a store, so that the application can query it there.</summary>
    /// <param name="store">The name of the store.</param>
    /// <param name="key">The key, as in the table or grouped stream of the store.</param>
    /// <param name="serializer">Serializes the key; null uses the default serde of the type.</param>
    /// <param name="partitioner">
    /// Called with the number of partitions; returns the key's partition. Null uses the default partitioner, which
    /// hashes the serialized key. Needed only if the topic before the store was written with a custom partitioner.
    /// </param>
    /// <returns>
    /// The location; null if no store has this name, or if no instance that holds it has an
    /// <see cref="StreamsOptions.ApplicationServer"/>.
    /// </returns>
    public KeyLocation? Locate<TKey>(
        string store, TKey key, ISerde<TKey>? serializer = null, Func<int, int>? partitioner = null)
    {
        ISerde<TKey> serde = serializer ?? _topology.Defaults.For<TKey>();
        return Map?.Locate(store, topic => new BytesOf<TKey>(serde, topic, isKey: true).Write(key), partitioner);
    }

    /// <summary>
    /// Pauses processing until <see cref="Resume"/>. The instance stays in the group and keeps its tasks.
    /// </summary>
    public void Pause() => SetPaused(true);

    /// <summary>Resumes processing after <see cref="Pause"/>.</summary>
    public void Resume() => SetPaused(false);

    /// <summary>
    /// Adds a worker to the running instance (KIP-663). It joins the group, which then gives it some of the tasks.
    /// </summary>
    /// <returns>
    /// False if the instance is not running, for example because it is still restoring its global stores, or if it has
    /// only global stores.
    /// </returns>
    public bool AddWorker() => _pool?.Add() == true;

    /// <summary>
    /// Removes a worker from the running instance (KIP-663): commits its tasks, which other workers take over, and
    /// waits until it has left the group. The instance continues to run even without workers. Processors must not wait
    /// for this, because a worker cannot stop before its current record is processed.
    /// </summary>
    /// <param name="cancellation">Stops waiting; the worker is removed all the same.</param>
    /// <returns>False if there is no worker.</returns>
    public Task<bool> RemoveWorkerAsync(CancellationToken cancellation = default) =>
        _pool?.RemoveAsync(cancellation) ?? Task.FromResult(false);

    /// <summary>
    /// Deletes the stores on disk of all instances of the application that are not running on this machine. The next
    /// start restores them from their changelogs.
    /// </summary>
    /// <exception cref="InvalidOperationException">The instance is running.</exception>
    /// <exception cref="StreamsException">The state directory cannot be used.</exception>
    public void CleanUp()
    {
        lock (_gate)
        {
            ThrowIfRunning();
            if (_options.StoreEngine is not null)
            {
                StateDirectory.Clear(_options.StateDirectory, _options.ApplicationId);
            }
        }
    }

    /// <summary>
    /// Resets the application, so that it starts like a new one: deletes its internal topics, its committed offsets,
    /// and its stores on this machine. Call <see cref="CleanUp"/> on the other machines. Source and output
    /// topics are left as they are. If it fails, it can be repeated.
    /// </summary>
    /// <exception cref="InvalidOperationException">The instance is running.</exception>
    /// <exception cref="StreamsException">Another instance of the application is running.</exception>
    /// <exception cref="KafkaException">The cluster rejected a deletion.</exception>
    public async Task ResetAsync(CancellationToken cancellation = default)
    {
        ThrowIfRunning();
        await new ApplicationReset(_topology, _options).RunAsync(cancellation).ConfigureAwait(false);
        CleanUp();
    }

    private void ThrowIfRunning()
    {
        if (State is StreamsState.Starting or StreamsState.Running or StreamsState.Stopping)
        {
            throw new InvalidOperationException("What a running instance uses cannot be deleted.");
        }
    }

    private IReadOnlyList<StreamWorker> Workers => _pool?.Workers ?? [];

    private InstanceMap? Map => _sources is { } sources && Workers
        .FirstOrDefault(static worker => !ReferenceEquals(worker.View, GroupView.Empty)) is { } worker
        ? new InstanceMap(sources, worker.View, worker.KnownTopics)
        : null;

    private void SetPaused(bool isPaused)
    {
        lock (_gate)
        {
            _isPaused = isPaused;
            _pool?.IsPaused = isPaused;
        }
    }

    /// <summary>Runs the workers, and restarts if the global stores, which all of them use, are damaged.</summary>
    private async Task RunRestoringAsync(CancellationToken stop, CancellationToken deadline)
    {
        TopicSetup topics = new(_topology, _options);
        await topics.RunAsync(new Dictionary<string, int>(), stop).ConfigureAwait(false);
        using TaskFolders folders = new(_options);
        while (true)
        {
            int damages = folders.GlobalDamages;
            try
            {
                await RunWorkersAsync(topics, folders, stop, deadline).ConfigureAwait(false);
                return;
            }
            catch (Exception)
            {
                // Not in a filter, which would run before the stores are closed.
                if (folders.GlobalDamages == damages)
                {
                    throw;
                }
            }

            stop.ThrowIfCancellationRequested();
            (_pool, _global) = (null, null);
            Change(StreamsState.Starting);
        }
    }

    private async Task RunWorkersAsync(
        TopicSetup topics, TaskFolders folders, CancellationToken stop, CancellationToken deadline)
    {
        GlobalTables global = new(_topology, _options, folders);
        await using (global.ConfigureAwait(false))
        {
            _global = global;
            using InstanceMetrics metrics = new(_options.ApplicationId, this);
            await global.StartAsync(stop).ConfigureAwait(false);
            _sources = new SourceTopics(_topology, _options.ApplicationId);
            using var stopAll = CancellationTokenSource.CreateLinkedTokenSource(stop);
            using CancellationTokenRegistration stopping = stopAll.Token.Register(() => Change(
                global.AreDamaged && !stop.IsCancellationRequested ? StreamsState.Starting : StreamsState.Stopping));
            TaskFactory factory = new(_topology, _options, _sources, global, folders);
            WorkerPool pool = new(
                WorkerFactory(factory, _sources, topics, folders.ProcessId, deadline), _options, UpdateState);
            if (_sources.IsEmpty)
            {
                // An instance with only global stores has no workers, and is already running.
                UpdateState();
            }
            else
            {
                _pool = pool;
                SetPaused(_isPaused);
            }

            await Task.WhenAll([
                RunPartAsync(global.RunAsync, stopAll),
                RunPartAsync(folders.CleanAsync, stopAll),
                pool.RunAsync(_sources.IsEmpty ? 0 : _options.Workers, stopAll),
            ]).ConfigureAwait(false);
        }
    }

    /// <summary>Returns a function that creates the worker with a given number.</summary>
    private Func<int, StreamWorker> WorkerFactory(
        TaskFactory factory, SourceTopics sources, TopicSetup topics, Guid process, CancellationToken deadline)
    {
        AssignorSettings settings = new()
        {
            SubtopologyOf = sources.SubtopologyOf,
            PrepareTopics = topics.RunAsync,
            EndOffsetSums = new ChangelogEnds(_topology, _options, sources).SumAsync,
            OffsetSums = static () => new Dictionary<TaskId, long>(),
            Process = process,
            Endpoint = Address,
            Tags = _options.ClientTags,
            Rules = new StandbyRules(
                _options.StandbyReplicas, _options.WarmupReplicasMax, _options.AcceptableRecoveryLag,
                _options.RackAwareTags),
            ProbingInterval = _options.ProbingRebalanceInterval,
            Time = _options.Time,
        };

        IReadOnlyList<StreamsSubtopology> subtopologies = new GroupTopology(_topology, _options).Subtopologies();
        IGroupRole RoleFor(AssignorSettings known) => _options.GroupProtocol == StreamsGroupProtocol.Streams
            ? new StreamsGroupRole(subtopologies, known, _options.RequestTimeout)
            : new TaskAssignor(known);

        // Transactional ids contain a random id per run, so that no other instance can fence this one's producers.
        var run = Guid.NewGuid();
        return number => new StreamWorker(
            number, factory, settings, RoleFor, _options, sources,
            _options.IsExactlyOnce ? $"{_options.ApplicationId}-{run}-{number}" : null, UpdateState, deadline);
    }

    /// <summary>Runs one part of the instance; if it fails, the other parts are stopped.</summary>
    private static async Task RunPartAsync(Func<CancellationToken, Task> part, CancellationTokenSource stopAll)
    {
        try
        {
            await part(stopAll.Token).ConfigureAwait(false);
        }
        catch
        {
            await stopAll.CancelAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Called when a worker starts or stops processing all of its tasks.</summary>
    private void UpdateState()
    {
        // The workers are read under the lock too, so that the last call sets what the last change has led to.
        lock (_gate)
        {
            bool isRunning = _global?.AreDamaged != true && Workers.All(static worker => worker.IsRunning);
            Change(isRunning ? StreamsState.Running : StreamsState.Starting);
        }
    }

    private void Change(StreamsState state)
    {
        lock (_gate)
        {
            if (State < StreamsState.Stopping)
            {
                Set(state);
            }
        }
    }

    private void Set(StreamsState state)
    {
        if (State != state)
        {
            State = state;
            _options.StateChanged?.Invoke(state);
        }
    }
}
