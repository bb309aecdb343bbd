using Barnabas.Kernel;
using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>
/// Decides when the balancer moves what, in rounds of a few partitions, and keeps its journal. The plans are those of
/// the commands. Pure: the time is that of the status.
/// </summary>
internal sealed class BalancerPolicy(BalancerJournal journal)
{
    /// <summary>Each can have two moves, and a round must fit into the journal.</summary>
    public const int PartitionsPerRound = 20;

    private const string NothingToMove = "no move is worth making";

    private readonly ClusterHistory _history = new();
    private readonly TrafficMeter _traffic = new();
    private readonly PeakSizes _sizes = new();
    private DateTimeOffset? _unevenSince;
    private DateTimeOffset? _throttledSince;

    // The brokers that the current round replaces.
    private int[] _replaced = [];

    /// <summary>To be stored before a plan is executed.</summary>
    public BalancerJournal Journal { get; private set; } = journal;

    /// <summary>Between rounds: returns the next one, if any. One without moves removes throttles.</summary>
    /// <param name="failures">What is known about the moves of the previous round that did not finish.</param>
    public MovePlan? Next(ClusterStatus cluster, BalancerSettings settings, IReadOnlyList<BlockedMove> failures)
    {
        if (!TryObserve(cluster, settings))
        {
            return Stay(BalancerState.Waiting, cluster.ControllerProblem ?? cluster.Gaps[0]);
        }

        // Nothing is started from the journal: its plan is old, and whoever may change configs can write it.
        PlannedMove[] copying = [.. Journal.Running.Where(move => Find(move) is { } now && move.IsCopying(now))];
        if (copying.Length > 0)
        {
            Journal = Journal with { State = BalancerState.Moving, Reason = "" };
            return PlanOf(copying.Select(static move => move with { IsResumed = true }), settings);
        }

        bool hasEnded = Journal.Running.Any();
        Journal = Journal with { Moves = [.. Journal.Moves.Select(entry => Settle(entry, cluster.Time, failures))] };
        _throttledSince = OwnThrottles.HasAny(cluster) ? _throttledSince ?? cluster.Time : null;
        bool isAlone = cluster.Time - _history.Interference.Time >= settings.Interval;
        if (_throttledSince is { } since && (hasEnded || (isAlone && cluster.Time - since >= settings.Interval)))
        {
            _throttledSince = null;
            return PlanOf([], settings);
        }

        return settings.Halt is { } halt ? Stay(halt, "")
            : isAlone ? Plan(cluster, settings)
            : Stay(BalancerState.Waiting, _history.Interference.Reason);
    }

    /// <summary>During a round: why it should start no more moves; null if it may.</summary>
    public string? Supervise(ClusterStatus cluster, BalancerSettings settings)
    {
        if (!TryObserve(cluster, settings))
        {
            return null;
        }

        if (_history.Interference.Time == cluster.Time)
        {
            return _history.Interference.Reason;
        }

        if (_replaced.Length > 0)
        {
            return _replaced.All(Journal.DownSince.ContainsKey) ? null : "the broker is back";
        }

        return _history.Instability.Time == cluster.Time ? _history.Instability.Reason : null;
    }

    private static MovePlan PlanOf(IEnumerable<PlannedMove> moves, BalancerSettings settings) =>
        new([], [.. moves], [], [], settings.BytesPerSecond, 0)
        {
            FollowsLatency = true,
            ComparesLeaders = true,
            DiskPercentMax = settings.DiskPercentMax,
        };

    private PartitionStatus? Find(PlannedMove move) => _history.Partitions.GetValueOrDefault(move.Id);

    private bool TryObserve(ClusterStatus cluster, BalancerSettings settings)
    {
        if (cluster.ControllerProblem is not null || cluster.Gaps.Count > 0)
        {
            return false;
        }

        _history.Add(cluster, Journal, settings.Cooldown);
        _traffic.Add(cluster, settings.Interval);
        _sizes.Add(cluster);
        Journal = Journal with
        {
            DownSince = cluster.Brokers.Where(broker => broker.State == BrokerState.Down && settings.Halt is null)
                .ToDictionary(static b => b.Id, b => Journal.DownSince.GetValueOrDefault(b.Id, cluster.Time)),
        };
        return true;
    }

    private JournalEntry Settle(JournalEntry entry, DateTimeOffset now, IReadOnlyList<BlockedMove> failures)
    {
        PlannedMove move = entry.Move;
        if (entry.Outcome != MoveOutcome.Running)
        {
            return entry;
        }

        if (Find(move) is { } partition && move.IsDone(partition))
        {
            return new(now, move, MoveOutcome.Done, null);
        }

        _history.Interference = (now, "moves were recently cancelled");
        BlockedMove? failure = failures.FirstOrDefault(f => f.Topic == move.Topic && f.Partition == move.Partition);
        return new(now, move, MoveOutcome.Cancelled, failure?.Reason ?? "its round was interrupted");
    }

    private MovePlan? Plan(ClusterStatus cluster, BalancerSettings settings)
    {
        HashSet<string> excluded = [.. settings.ExcludedTopics];
        MoveOptions options = new()
        {
            BytesPerSecond = settings.BytesPerSecond,
            DiskPercentMax = settings.DiskPercentMax,
            Excluded = [.. settings.Drained.Where(id => cluster.FindBroker(id) is not null)],
            Traffic = _traffic,
            SizeOf = _sizes.Of,
            BalancesDisks = true,
            IsContinuous = true,
            IsPinned = id => excluded.Contains(id.Topic) || _history.IsCoolingDown(id),
            PartitionsMax = PartitionsPerRound,
        };
        int[] down = [.. Journal.DownSince.Keys.Where(id => cluster.Partitions().Any(p => p.FindReplica(id) != null))];
        _replaced = [.. down.Where(id => cluster.Time - Journal.DownSince[id] >= settings.ReplaceAfter)];
        if (_replaced.Length > 0)
        {
            return down.Length >= cluster.Brokers.Count(static broker => broker.State == BrokerState.Up)
                ? Stay(BalancerState.Waiting, "half of the brokers or more are down, which is too many to replace")
                : Replace(DrainPlanner.Plan(cluster, _replaced, options), cluster.Time, settings);
        }

        if (cluster.Time - _history.Instability.Time < settings.Interval)
        {
            return Stay(BalancerState.Waiting, down.Length > 0 && settings.ReplaceAfter is { } after
                ? $"broker {down[0]} is down, and is replaced after {Duration(after)}"
                : _history.Instability.Reason);
        }

        MovePlan plan = BalancePlanner.Plan(cluster, options);
        if (plan.Moves.Count == 0)
        {
            return Stay(BalancerState.Idle, plan.Blocked.Count > 0 ? Explain(plan.Blocked[0])
                : string.Join(". ", plan.Notes.Select(static note => note.TrimEnd('.')).Prepend(NothingToMove)));
        }

        if (cluster.Time - (_unevenSince ??= cluster.Time) >= settings.Interval)
        {
            return Start(plan.Moves, cluster.Time, settings);
        }

        string reason = $"the load is uneven; moves start when that has lasted for {Duration(settings.Interval)}";
        Journal = Journal with { State = BalancerState.Waiting, Reason = reason };
        return null;
    }

    private MovePlan? Replace(MovePlan drain, DateTimeOffset now, BalancerSettings settings)
    {
        string reason = $"{Nodes("broker", _replaced)} {Verb(_replaced.Length, "has", "have")} been down for more "
            + $"than {Duration(settings.ReplaceAfter!.Value)}";

        // Those that were just tried come last, so that moves that keep failing do not block the others.
        PlannedMove[] moves =
        [
            .. drain.Moves.Where(move => !settings.ExcludedTopics.Contains(move.Topic))
                .OrderBy(move => _history.IsCoolingDown(move.Id)).ThenBy(move => Find(move)!.InSyncCount)
                .Take(PartitionsPerRound).Select(move => move with { Reason = reason }),
        ];
        return moves.Length > 0 ? Start(moves, now, settings) : Stay(
            BalancerState.Waiting,
            $"{reason}, but {(drain.Blocked is [var first, ..] ? Explain(first) : "its topics are excluded")}");
    }

    private static string Explain(BlockedMove blocked) =>
        $"{new TopicPartition(blocked.Topic, blocked.Partition)} cannot move: {blocked.Reason}";

    private MovePlan Start(IReadOnlyList<PlannedMove> moves, DateTimeOffset now, BalancerSettings settings)
    {
        IEnumerable<JournalEntry> started = moves.Select(m => new JournalEntry(now, m, MoveOutcome.Running, null));
        Journal = Journal with
        {
            State = BalancerState.Moving,
            Reason = "",
            Moves = [.. started.Concat(Journal.Moves).Take(BalancerJournal.MovesMax)],
        };
        return PlanOf(moves, settings);
    }

    private MovePlan? Stay(BalancerState state, string reason)
    {
        (Journal, _unevenSince) = (Journal with { State = state, Reason = reason }, null);
        return null;
    }
}
