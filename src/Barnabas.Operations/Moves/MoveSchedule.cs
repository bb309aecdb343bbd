using Barnabas.Kernel;

namespace Barnabas.Operations;

/// <summary>
/// Decides when the moves of a plan start, and follows them to their end. Only a few run at a time, so that little is
/// lost by an interruption, and each is checked against the cluster as it is then (I-121). Pure.
/// </summary>
internal sealed class MoveSchedule
{
    /// <summary>For each broker that gets replicas or leaderships.</summary>
    public const int MovesPerBrokerMax = 100;

    /// <summary>The throttled replicas of this many partitions fit into the value of one configuration key.</summary>
    public const int MovesMax = 250;

    /// <summary>A broker gets more moves while it has less to copy than this takes.</summary>
    private const int SecondsAhead = 10;

    private const string TooSlow =
        "the copy does not gain on the leader; if producers write faster than the throttle, raise --throttle";

    /// <summary>The metadata of brokers follow those of the controller within this time.</summary>
    private static readonly TimeSpan MetadataDelayMax = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan StalledAfter = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan RateWindow = TimeSpan.FromSeconds(10);

    private readonly MovePlan _plan;
    private readonly long _bytes;
    private readonly List<PlannedMove> _pending;
    private readonly List<RunningMove> _running = [];
    private readonly List<BlockedMove> _failed = [];
    private readonly Queue<(TimeSpan At, long Bytes)> _samples = new();
    private readonly Dictionary<string, Uuid> _topicIds = [];
    private int _movesDone;
    private long _bytesDone;
    private long _bytesFailed;

    public MoveSchedule(MovePlan plan)
    {
        (_plan, _bytes, DiskPercentMax) = (plan, plan.Bytes, plan.DiskPercentMax);
        _pending = [.. plan.Moves];
    }

    public int DiskPercentMax { get; set; }

    public bool IsFinished => _pending.Count + _running.Count == 0;

    /// <summary>Somebody else has cancelled a running move.</summary>
    public bool WasCancelled { get; private set; }

    public IEnumerable<PlannedMove> Running => _running.Select(static running => running.Move);

    /// <summary>The moves that may start now. Replicas wait for all changes of leaders.</summary>
    public List<PlannedMove> Due()
    {
        bool hasLeaders = _pending.Concat(Running).Any(static move => move.Kind == MoveKind.Leader);
        bool isInDoubt = WasCancelled || _running.Exists(static running => running.MissingSince is not null);
        Dictionary<int, (int Moves, double Bytes)> busy = [];
        _running.ForEach(running => Occupy(running.Move, 1 - running.Done));
        List<PlannedMove> due = [];
        foreach (PlannedMove move in _pending.TakeWhile(_ => !isInDoubt))
        {
            if (move.IsResumed
                || (_running.Count + due.Count < MovesMax
                    && (move.Kind == MoveKind.Leader || !hasLeaders)
                    && ReceiversOf(move).All(HasCapacity)))
            {
                due.Add(move);
                Occupy(move, 1);
            }
        }

        return due;

        bool HasCapacity(int broker) => !busy.TryGetValue(broker, out (int Moves, double Bytes) load)
            || (load.Moves < MovesPerBrokerMax && load.Bytes < (double)_plan.BytesPerSecond * SecondsAhead);

        void Occupy(PlannedMove move, double share)
        {
            foreach (int broker in ReceiversOf(move))
            {
                (int moves, double bytes) = busy.GetValueOrDefault(broker);
                busy[broker] = (moves + 1, bytes + (move.Bytes * share));
            }
        }
    }

    /// <summary>Gives up the due moves that the cluster no longer allows, and returns the others.</summary>
    public List<PlannedMove> Check(List<PlannedMove> due, ClusterStatus cluster)
    {
        Dictionary<TopicPartition, PartitionStatus> partitions = Index(cluster);
        ILookup<string?, PlannedMove> obstacles =
            due.ToLookup(move => ObstacleOf(move, partitions.GetValueOrDefault(move.Id), cluster));
        foreach (IGrouping<string?, PlannedMove> blocked in obstacles.Where(static group => group.Key is not null))
        {
            Refused([.. blocked], blocked.Key!);
        }

        return [.. obstacles[null]];
    }

    public void Started(IReadOnlyCollection<PlannedMove> moves, TimeSpan now)
    {
        _pending.RemoveAll(moves.ToHashSet().Contains);
        _running.AddRange(moves.Select(move => new RunningMove(move, now)));
    }

    public void Refused(IReadOnlyCollection<PlannedMove> moves, string reason)
    {
        _pending.RemoveAll(moves.ToHashSet().Contains);
        foreach (PlannedMove move in moves)
        {
            Fail(move, reason);
        }
    }

    /// <summary>Gives up the moves that have not started.</summary>
    public void Skip(string reason) => Refused(_pending.FindAll(static move => !move.IsResumed), reason);

    /// <summary>The running copies that must be cancelled, because of a new gap or a disk that has filled.</summary>
    public List<BlockedMove> Unsafe(ClusterStatus cluster)
    {
        Dictionary<TopicPartition, PartitionStatus> partitions = Index(cluster);
        return
        [
            .. from move in Running
               let partition = partitions.GetValueOrDefault(move.Id)
               where partition is not null && move.Kind != MoveKind.Leader && move.IsCopying(partition)
               let obstacle = (move.Kind == MoveKind.Replica ? GapRule.ObstacleOf(partition, move) : null)
                   ?? DiskRule.ObstacleToCopy(move, partition, cluster, DiskPercentMax)
               where obstacle is not null
               select new BlockedMove(move.Topic, move.Partition, obstacle),
        ];
    }

    /// <summary>This run has cancelled a running move.</summary>
    public void Cancelled(TopicPartition id, string reason)
    {
        RunningMove cancelled = _running.Find(running => running.Move.Id == id)!;
        _running.Remove(cancelled);
        Fail(cancelled.Move, reason);
    }

    /// <summary>Takes note of what has become of the running moves.</summary>
    /// <param name="cluster">With their topics, and with the reassignments.</param>
    /// <returns>The partitions whose preferred leader has to be elected now.</returns>
    public List<TopicPartition> Observe(ClusterStatus cluster, TimeSpan now)
    {
        Dictionary<TopicPartition, PartitionStatus> partitions = Index(cluster);
        _running.RemoveAll(running => HasEnded(running, partitions.GetValueOrDefault(running.Move.Id), cluster, now));
        _samples.Enqueue((now, BytesDone()));
        while (_samples.Count > 2 && now - _samples.Peek().At > RateWindow)
        {
            _samples.Dequeue();
        }

        return [.. _running.Where(static move => move.ElectingSince is not null).Select(static move => move.Move.Id)];
    }

    public MoveProgress Progress(TimeSpan now)
    {
        (long total, long done) = (_bytes - _bytesFailed, BytesDone());
        long rate = _samples.TryPeek(out (TimeSpan At, long Bytes) first) && now > first.At
            ? (long)(Math.Max(0, done - first.Bytes) / (now - first.At).TotalSeconds)
            : 0;
        return new MoveProgress(
            _plan.Moves.Count, _movesDone, _running.Count, total, done, rate, rate > 0 ? (total - done) / rate : null)
        {
            Failed = [.. _failed],
            Stalled =
            [
                .. _running.Where(static move => move.StallReason is not null)
                    .Select(static move => new BlockedMove(move.Move.Topic, move.Move.Partition, move.StallReason!)),
            ],
        };
    }

    private static IEnumerable<int> ReceiversOf(PlannedMove move) =>
        move.Disk is { } disk ? [disk.Broker] : move.Kind == MoveKind.Leader ? [move.To[0]] : move.Targets();

    /// <summary>A topic whose id has changed since it was first seen counts as deleted.</summary>
    private Dictionary<TopicPartition, PartitionStatus> Index(ClusterStatus cluster) => cluster.Topics
        .Where(topic => topic.Id.IsZero || _topicIds.TryAdd(topic.Name, topic.Id) || _topicIds[topic.Name] == topic.Id)
        .SelectMany(static topic => topic.Partitions).ToDictionary(static partition => partition.Id);

    /// <summary>The replicas of a partition after its reassignment, if it has one.</summary>
    public static IEnumerable<int> TargetOf(PartitionStatus partition) =>
        partition.Replicas.Where(static replica => !replica.IsRemoving).Select(static replica => replica.Broker);

    private string? ObstacleOf(PlannedMove move, PartitionStatus? partition, ClusterStatus cluster)
    {
        if (partition is null)
        {
            return "its topic was deleted";
        }

        // An earlier attempt may have started it.
        bool isStarted = move.Kind != MoveKind.Leader && (move.IsCopying(partition) || move.IsDone(partition));
        int[] absent = [.. ReceiversOf(move).Where(id => cluster.FindBroker(id)?.State != BrokerState.Up)];
        return isStarted ? null
            : partition.IsReassigning || !TargetOf(partition).ToHashSet().SetEquals(move.From)
                || (move.Disk is { } disk && partition.FindReplica(disk.Broker)?.Future is not null)
                ? "somebody else has reassigned it"
            : partition.Leader is null ? "it has lost its leader"
            : absent.Length > 0 ? $"broker {absent[0]} is no longer up"
            : move.Kind == MoveKind.Leader && partition.IsUnderReplicated ? "a replica is no longer in sync"
            : GapRule.ObstacleOf(partition, move) ?? DiskRule.ObstacleToStart(move, partition, cluster, DiskPercentMax);
    }

    private static void ObserveCopy(
        RunningMove running, string? formerStall, PartitionStatus partition, ClusterStatus cluster, TimeSpan now)
    {
        ReassignmentProgress progress = ReassignmentProgress.Of(partition);
        if (progress.IsSizeKnown)
        {
            running.Advance(progress.Bytes, progress.BytesDone, now);
        }

        string? reason = now - running.AdvancedAt < StalledAfter ? null : WhyStalled(partition, cluster);
        if (reason == TooSlow && !progress.IsSizeKnown)
        {
            reason = "its leader does not report its size; see barnabas why";
        }
        else if (reason == TooSlow && formerStall is not (null or TooSlow))
        {
            // Another obstacle has just ended, so the speed has to be measured again.
            (running.AdvancedAt, running.LeastMissing, reason) = (now, long.MaxValue, null);
        }

        running.StallReason = reason;
    }

    private static string WhyStalled(PartitionStatus partition, ClusterStatus cluster) =>
        partition.Leader is null ? "it has no leader to copy from; see barnabas why"
        : partition.Replicas.Where(static replica => !replica.IsInSync && !replica.IsRemoving)
            .Select(replica => ReplicaTrouble.Of(cluster.FindBroker(replica.Broker)!, replica))
            .FirstOrDefault(static trouble => !trouble.IsAvailable) is { } trouble
            ? $"{trouble.Cause}; fix that, or interrupt and repeat the command for a new plan"
            : TooSlow;

    private long BytesDone() => _bytesDone + (long)_running.Sum(static running => running.Move.Bytes * running.Done);

    private bool HasEnded(RunningMove running, PartitionStatus? partition, ClusterStatus cluster, TimeSpan now)
    {
        PlannedMove move = running.Move;
        string? formerStall = running.StallReason;
        running.StallReason = null;
        if (move.Disk is { } disk)
        {
            return HasDiskMoveEnded(running, partition, cluster.FindBroker(disk.Broker), now);
        }

        if (partition is null || !TargetOf(partition).SequenceEqual(move.To))
        {
            running.MissingSince ??= now;
            if (now - running.MissingSince < MetadataDelayMax)
            {
                return false;
            }

            WasCancelled |= partition is not null && TargetOf(partition).ToHashSet().SetEquals(move.From);
            Fail(move, partition is null ? "its topic was deleted" : "somebody else has cancelled or changed the move");
            return true;
        }

        running.MissingSince = null;
        if (partition.IsReassigning)
        {
            ObserveCopy(running, formerStall, partition, cluster, now);
            return false;
        }

        running.Done = 1;
        if (partition.Leader != move.To[0] && partition.FindReplica(move.To[0])!.IsInSync
            && now - (running.ElectingSince ??= now) < MetadataDelayMax)
        {
            return false;
        }

        if (partition.Leader != move.To[0] && move.Kind == MoveKind.Leader)
        {
            Fail(move, $"broker {move.To[0]} was not elected");
        }
        else
        {
            _movesDone++;
            _bytesDone += move.Bytes;
        }

        return true;
    }

    private bool HasDiskMoveEnded(RunningMove running, PartitionStatus? partition, BrokerStatus? broker, TimeSpan now)
    {
        PlannedMove move = running.Move;
        if (partition is not null && move.IsDone(partition))
        {
            _movesDone++;
            _bytesDone += move.Bytes;
            return true;
        }

        if (broker?.State != BrokerState.Up)
        {
            // It continues the copy when it is back.
            running.StallReason = $"broker {move.Disk!.Broker} is not up";
        }
        else if (partition is not null && move.IsCopying(partition))
        {
            ReplicaStatus replica = partition.FindReplica(broker.Id)!;
            running.MissingSince = null;
            running.Advance(replica.Bytes ?? 0, replica.Future!.Value.Bytes, now);
            running.StallReason = now - running.AdvancedAt < StalledAfter ? null : TooSlow;
        }
        else if (now - (running.MissingSince ??= now) >= MetadataDelayMax)
        {
            WasCancelled |= partition?.FindReplica(broker.Id) is not null;
            Fail(move, partition is null ? "its topic was deleted" : "the copy was cancelled or has failed");
            return true;
        }

        return false;
    }

    private void Fail(PlannedMove move, string reason)
    {
        _failed.Add(new BlockedMove(move.Topic, move.Partition, reason));
        _bytesFailed += move.Bytes;
    }
}
