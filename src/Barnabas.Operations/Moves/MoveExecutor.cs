using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Operations;

/// <summary>
/// Carries out one plan, or cancels what earlier runs have left. All state is in the cluster: a run that was killed is
/// resumed by making a new plan and executing that.
/// </summary>
public sealed class MoveExecutor(ClusterClient client)
{
    /// <summary>The limit for cancelling moves and removing throttles at the end of a run.</summary>
    public static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// No move starts from an older status. A broker that has returned since was not compared, and keeps its log only
    /// if the move starts within a minute (I-121).
    /// </summary>
    private static readonly TimeSpan StatusAgeMax = TimeSpan.FromSeconds(40);

    private readonly ThrottleChanges _throttles = new();

    // What this run has asked the controller to copy, and has not seen end.
    private readonly Dictionary<TopicPartition, PlannedMove> _copying = [];

    // Null for a fixed rate.
    private AdaptiveThrottle? _adaptive;
    private volatile string? _yieldReason;

    // The highest rate in force, and the limits that should be.
    private long _rate;
    private volatile MoveOptions? _limits;

    /// <summary>What was cancelled and removed when <see cref="ExecuteAsync"/> has returned or thrown.</summary>
    public MoveCleanup? Cleanup { get; private set; }

    /// <summary>
    /// Starts the moves a few at a time, throttled, and waits for their end, also while brokers or the controller are
    /// away. If it is cancelled or fails, the running moves are cancelled. In any case the throttles are removed.
    /// </summary>
    /// <param name="report">Called about twice a second.</param>
    /// <exception cref="OperationException">Somebody else has cancelled the moves.</exception>
    /// <exception cref="KafkaException">The cluster has refused a change.</exception>
    public async Task<MoveProgress> ExecuteAsync(
        MovePlan plan, Action<MoveProgress> report, CancellationToken cancellation = default)
    {
        MoveSchedule schedule = new(plan);
        RemovalChecks checks = new(client, plan);
        long start = client.Time.GetTimestamp();
        _rate = plan.BytesPerSecond;
        plan.Moves.Where(static move => move.IsResumed).ToList().ForEach(move => _copying[move.Id] = move);

        // Short copies would be over before the latency is measured.
        _adaptive = plan.FollowsLatency && plan.Bytes > plan.BytesPerSecond ? new(plan.BytesPerSecond) : null;
        try
        {
            await DrainMarks.UpdateAsync(client, plan, cancellation).ConfigureAwait(false);
            while (true)
            {
                string? waitingFor = await StepAsync(schedule, checks, start, cancellation).ConfigureAwait(false);
                MoveProgress progress =
                    schedule.Progress(client.Time.GetElapsedTime(start)) with { WaitingFor = waitingFor };
                report(progress);
                if (schedule.WasCancelled)
                {
                    throw new OperationException("Somebody else has cancelled the moves.");
                }

                if (schedule.IsFinished)
                {
                    return progress;
                }

                await Task.Delay(PollInterval, client.Time, cancellation).ConfigureAwait(false);
            }
        }
        finally
        {
            await checks.DisposeAsync().ConfigureAwait(false);
            Cleanup = await TryCleanUpAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Cancels the moves that any drain or balance has started, and removes their throttles.</summary>
    /// <exception cref="OperationException">The moves cannot be listed.</exception>
    public Task<MoveCleanup> CancelAsync(CancellationToken cancellation = default) =>
        CleanUpAsync(cancelsAll: true, cancellation);

    /// <summary>Lets the running moves end, but starts no more and leaves the rates alone. From any thread.</summary>
    internal void Yield(string reason) => _yieldReason ??= reason;

    /// <summary>Replaces the throttle and the disk limit of the running plan. From any thread.</summary>
    internal void Limit(long bytesPerSecond, int diskPercentMax) =>
        _limits = new() { BytesPerSecond = bytesPerSecond, DiskPercentMax = diskPercentMax };

    private static string? ObstacleOf(ClusterStatus cluster) =>
        cluster.ControllerProblem is { } problem ? $"there is {cluster.ControllerAbsence}: {problem}"
        : cluster.Gaps is [var gap, ..] ? gap
        : null;

    /// <returns>What has to be waited for; null if the step was made.</returns>
    private async Task<string?> StepAsync(
        MoveSchedule schedule, RemovalChecks checks, long start, CancellationToken cancellation)
    {
        try
        {
            if (_yieldReason is { } reason)
            {
                schedule.Skip(reason);
                _adaptive = null;
            }

            schedule.DiskPercentMax = _limits?.DiskPercentMax ?? schedule.DiskPercentMax;
            ClusterStatus? observed = null;
            if (schedule.Running.Any())
            {
                observed = await ReadAsync(schedule.Running, cancellation).ConfigureAwait(false);
                if (ObstacleOf(observed) is { } obstacle)
                {
                    return obstacle;
                }

                await CancelUnsafeAsync(schedule, observed, cancellation).ConfigureAwait(false);
                await AdaptAsync(schedule, observed, start, cancellation).ConfigureAwait(false);
                if (schedule.Observe(observed, client.Time.GetElapsedTime(start)) is { Count: > 0 } elections)
                {
                    // The next observation shows the outcome.
                    await client.Changes.ElectPreferredAsync(elections, cancellation).ConfigureAwait(false);
                }
            }

            HashSet<TopicPartition> ended = [.. _copying.Keys.Except(schedule.Running.Select(static move => move.Id))];
            string? waitingFor = await StartAsync(schedule, checks, start, cancellation).ConfigureAwait(false);
            if (observed is not null)
            {
                ended.IntersectWith(observed.Partitions()
                    .Where(static partition => !partition.IsReassigning)
                    .Select(static partition => partition.Id));
                ended.ExceptWith(schedule.Running.Select(static move => move.Id));
                await ApplyAsync(_throttles.RemoveEntries(observed, ended.Contains), cancellation)
                    .ConfigureAwait(false);
                _throttles.Forget(ended.Contains);
                ended.ToList().ForEach(id => _copying.Remove(id));
            }

            return waitingFor;
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            return error.Message;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return "the cluster responds too slowly to start a move";
        }
    }

    private async Task AdaptAsync(
        MoveSchedule schedule, ClusterStatus cluster, long start, CancellationToken cancellation)
    {
        if (_limits is { BytesPerSecond: var rate } && rate != _rate)
        {
            await ApplyAsync(_throttles.SetRates(schedule.Running, cluster, rate), cancellation).ConfigureAwait(false);
            _adaptive?.Reset(rate);
            _rate = rate;
        }
        else if (_adaptive is not null)
        {
            TimeSpan now = client.Time.GetElapsedTime(start);
            _adaptive.Observe(cluster.Brokers, now, schedule.Progress(now).IsStalled);
            await ApplyAsync(_throttles.SetRates(schedule.Running, cluster, _adaptive.Rate), cancellation)
                .ConfigureAwait(false);
        }
    }

    private async Task CancelUnsafeAsync(MoveSchedule schedule, ClusterStatus cluster, CancellationToken cancellation)
    {
        foreach (BlockedMove move in schedule.Unsafe(cluster))
        {
            TopicPartition id = new(move.Topic, move.Partition);
            IReadOnlyList<PartitionResult> results = _copying[id].Disk is { } disk
                ? [await client.Changes.MoveToDirectoryAsync(disk.Broker, id, disk.From, cancellation)
                    .ConfigureAwait(false)]
                : await ReassignAsync(new() { [id] = null }, cancellation).ConfigureAwait(false);
            if (results is [{ Error: ErrorCode.None }])
            {
                schedule.Cancelled(id, move.Reason);
            }
        }
    }

    private async Task<string?> StartAsync(
        MoveSchedule schedule, RemovalChecks checks, long start, CancellationToken cancellation)
    {
        if (schedule.Due() is not { Count: > 0 } due)
        {
            return null;
        }

        using Deadline outdated = new(StatusAgeMax, client.Time, cancellation);
        ClusterStatus cluster = await ReadAsync(due, cancellation).ConfigureAwait(false);
        if (ObstacleOf(cluster) is { } obstacle)
        {
            return obstacle;
        }

        if (_adaptive is { IsCalibrated: false })
        {
            _adaptive.Observe(cluster.Brokers, client.Time.GetElapsedTime(start), isStalled: false);
            return null;
        }

        if (await checks.FilterAsync(schedule.Check(due, cluster), cluster, schedule, PollInterval)
            .ConfigureAwait(false) is not { Count: > 0 } moves)
        {
            return checks.IsReading ? "replicas are read and compared before one of them is removed" : null;
        }

        List<PlannedMove> copies = moves.FindAll(static move => move.Kind != MoveKind.Leader);
        await ApplyAsync(_throttles.Add(copies, cluster, _adaptive?.Rate ?? _rate), cancellation).ConfigureAwait(false);
        copies.ForEach(move => _copying[move.Id] = move);
        Dictionary<TopicPartition, IReadOnlyList<int>?> targets = moves
            .Where(static move => move is { IsResumed: false, Disk: null })
            .ToDictionary(static move => move.Id, static move => (IReadOnlyList<int>?)move.To);
        outdated.Token.ThrowIfCancellationRequested();
        List<PartitionResult> results = [.. await ReassignAsync(targets, outdated.Token).ConfigureAwait(false)];
        foreach (PlannedMove move in moves.Where(static move => move is { IsResumed: false, Disk: not null }))
        {
            results.Add(await client.Changes
                .MoveToDirectoryAsync(move.Disk!.Broker, move.Id, move.Disk.To, cancellation).ConfigureAwait(false));
        }

        foreach (PartitionResult refused in results.Where(static result => result.Error != ErrorCode.None))
        {
            PlannedMove move = moves.Find(move => move.Id == refused.Partition)!;
            moves.Remove(move);
            if (!refused.Error.IsRetriable())
            {
                schedule.Refused([move], refused.Message ?? refused.Error.ToString());
            }
        }

        schedule.Started(moves, client.Time.GetElapsedTime(start));
        return null;
    }

    private async Task<MoveCleanup> TryCleanUpAsync()
    {
        using CancellationTokenSource limit = new(CleanupTimeout, client.Time);
        try
        {
            return await CleanUpAsync(cancelsAll: false, limit.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is KafkaException or OperationException or OperationCanceledException)
        {
            string reason = error is OperationCanceledException ? "The cluster did not answer in time." : error.Message;
            return new MoveCleanup(0, 0, 0, [$"Moves and throttles may be left. {reason}"]);
        }
    }

    /// <param name="cancelsAll">False leaves the moves of other runs, and their throttles.</param>
    private async Task<MoveCleanup> CleanUpAsync(bool cancelsAll, CancellationToken cancellation)
    {
        ClusterStatus cluster = await client.ReadStatusAsync(new() { Timeout = StatusTimeout }, cancellation)
            .ConfigureAwait(false);
        if (ObstacleOf(cluster) is { } obstacle)
        {
            throw new OperationException($"Nothing can be cancelled, because {obstacle}.");
        }

        HashSet<TopicPartition> running =
        [
            .. cluster.Topics.SelectMany(static topic => OwnThrottles.PartitionsIn(topic)
                .Select(partition => new TopicPartition(topic.Name, partition))).Concat(_copying.Keys),
        ];

        // A move that somebody else has given another target is theirs.
        running.IntersectWith(cluster.Partitions()
            .Where(partition => partition.IsReassigning
                && _copying.GetValueOrDefault(partition.Id)?.To
                    .SequenceEqual(MoveSchedule.TargetOf(partition)) != false)
            .Select(static partition => partition.Id));
        IReadOnlyList<PartitionResult> results = await ReassignAsync(
            running.Where(id => cancelsAll || _copying.ContainsKey(id))
                .ToDictionary(static id => id, static _ => (IReadOnlyList<int>?)null),
            cancellation).ConfigureAwait(false);
        running.ExceptWith(results
            .Where(static result => result.Error is ErrorCode.None or ErrorCode.NoReassignmentInProgress)
            .Select(static result => result.Partition));
        List<string> problems =
        [
            .. results.Where(result => running.Contains(result.Partition)).Select(static result =>
                $"The move of {result.Partition} continues, throttled: {result.Message ?? result.Error.ToString()}"),
            .. _throttles.Brokers.Where(id => cluster.FindBroker(id)?.State != BrokerState.Up)
                .Select(static id => $"Broker {id} is not up, so its throttle could not be removed."),
        ];
        var topics = _throttles.RemoveEntries(cluster, id => !running.Contains(id));
        (int diskMovesCancelled, int diskMovesLeft) =
            await CancelDiskMovesAsync(cluster, cancelsAll, problems, cancellation).ConfigureAwait(false);
        var brokers = running.Count + diskMovesLeft == 0 ? _throttles.RemoveRates(cluster) : [];
        await ApplyAsync(topics.Concat(brokers).ToDictionary(), cancellation).ConfigureAwait(false);
        int cancelled = diskMovesCancelled + results.Count(static result => result.Error == ErrorCode.None);
        return new MoveCleanup(cancelled, topics.Count, brokers.Count, problems);
    }

    /// <summary>Moves between disks have no marks. Those on a broker with our rate count as those of a run.</summary>
    private async Task<(int Cancelled, int Left)> CancelDiskMovesAsync(
        ClusterStatus cluster, bool cancelsAll, List<string> problems, CancellationToken cancellation)
    {
        (int cancelled, int left) = (0, 0);
        foreach ((TopicPartition id, ReplicaStatus replica) in cluster.Partitions().SelectMany(static p =>
            p.Replicas.Where(static r => r is { Future: not null, Directory: not null }).Select(r => (p.Id, r))))
        {
            bool isMarked = cluster.FindBroker(replica.Broker)!.DiskThrottle is { } rate && OwnThrottles.IsOwn(rate);
            bool isOfThisRun = _copying.GetValueOrDefault(id)?.Disk
                == new DiskMove(replica.Broker, replica.Directory!, replica.Future!.Value.Directory);
            if (!isOfThisRun && !(isMarked && cancelsAll))
            {
                left += isMarked ? 1 : 0;
            }
            else if (await client.Changes.MoveToDirectoryAsync(replica.Broker, id, replica.Directory!, cancellation)
                .ConfigureAwait(false) is { Error: not ErrorCode.None } refused)
            {
                problems.Add($"The move of {id} on broker {replica.Broker} continues, throttled: {refused.Error}.");
                left++;
            }
            else
            {
                cancelled++;
            }
        }

        return (cancelled, left);
    }

    private Task<ClusterStatus> ReadAsync(IEnumerable<PlannedMove> moves, CancellationToken cancellation) =>
        client.ReadStatusAsync(
            new StatusScope { Topics = moves.Select(static move => move.Topic).ToHashSet(), Timeout = StatusTimeout },
            cancellation);

    private async Task<IReadOnlyList<PartitionResult>> ReassignAsync(
        Dictionary<TopicPartition, IReadOnlyList<int>?> targets, CancellationToken cancellation) => targets.Count == 0
        ? []
        : await client.Changes.ReassignAsync(targets, cancellation).ConfigureAwait(false);

    private async Task ApplyAsync(
        Dictionary<ConfigResource, IReadOnlyCollection<ConfigAlteration>> changes, CancellationToken cancellation)
    {
        foreach ((ConfigResource resource, AdminResult result) in
            await client.Changes.AlterConfigsAsync(changes, cancellation).ConfigureAwait(false))
        {
            if (result.Error is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition))
            {
                string kind = resource.Type == ConfigResourceType.Topic ? "topic" : "broker";
                throw new KafkaException(
                    result.Error,
                    $"The throttle of {kind} {resource.Name} cannot be changed: {result.Message ?? $"{result.Error}"}");
            }
        }
    }
}
