using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Raft.Tests;

/// <summary>A quorum in one thread and virtual time, with clients that write and operators that change the
/// voters.</summary>
/// <remarks>
/// Faults, each switched on or off by the seed: requests and answers are lost, doubled, delayed and overtaken; links
/// are cut in one direction; processes end and start again, with the power or without; disks are replaced. What was
/// saved or synced is never lost otherwise.
/// </remarks>
internal sealed class SimulatedQuorum
{
    private readonly SimulatedRandom _entropy;
    private readonly PriorityQueue<Action, (long Ticks, long Order)> _events = new();
    private readonly HashSet<(BrokerId From, BrokerId To)> _cuts = [];
    private readonly int _voters;
    private readonly int _lossIn;
    private readonly int _cutIn;
    private readonly int _crashIn;
    private readonly int _wipeIn;
    private long _order;
    private int _nextValue;
    private ReplicaKey _lastAdded;
    private long _nextDirectory = 100;

    /// <param name="observers">Replicas that do not vote at first.</param>
    /// <param name="isDynamic">The voters stand in the log and change.</param>
    public SimulatedQuorum(int voters, int observers, bool isDynamic, ulong seed, bool isFaulty = true)
    {
        _entropy = new SimulatedRandom(seed);
        _voters = voters;
        IsDynamic = isDynamic;
        IsFaulty = isFaulty;
        _lossIn = _entropy.OneIn(4) ? 0 : (int)_entropy.Between(8, 60);
        _cutIn = _entropy.OneIn(2) ? 0 : 10;
        _crashIn = _entropy.OneIn(4) ? 0 : 4;
        _wipeIn = voters > 1 && _entropy.OneIn(2) ? 4 : 0;
        Audit = new QuorumAudit(this);
        VoterSet initial = VoterSet.Of(Enumerable.Range(1, voters).Select(id => new Voter
        {
            Key = new ReplicaKey(new BrokerId(id), isDynamic ? new Uuid(7, id) : Uuid.Zero),
            Endpoints = [],
        }));
        Replicas =
        [
            .. Enumerable.Range(1, voters + observers).Select(id => new SimulatedReplica(
                this,
                new ReplicaKey(new BrokerId(id), new Uuid(7, id)),
                isDynamic && id > voters ? VoterSet.Empty : initial,
                seed + (ulong)id)),
        ];
        foreach (SimulatedReplica replica in Replicas)
        {
            replica.Start();
        }

        Every(TimeSpan.FromMilliseconds(40), Work);
        Every(TimeSpan.FromMilliseconds(500), Disturb);
    }

    /// <summary>False heals everything, and no new fault comes.</summary>
    public bool IsFaulty { get; private set; }

    public bool IsDynamic { get; }

    public IReadOnlyList<SimulatedReplica> Replicas { get; }

    public QuorumAudit Audit { get; }

    public MonotonicTime Now { get; private set; }

    public int Events { get; private set; }

    public SortedSet<(QuorumRole From, QuorumRole To)> Transitions { get; } = [];

    public SimulatedReplica? Leader => Replicas
        .Where(static replica => replica.IsRunning && replica.Core.Role == QuorumRole.Leader)
        .MaxBy(static replica => replica.Core.Epoch);

    public QuorumOptions OptionsOf(ReplicaKey self) => new() { Self = self, BootstrapServers = _voters };

    public void OnTransition(QuorumRole from, QuorumRole to) => Transitions.Add((from, to));

    public void At(MonotonicTime time, Action action) =>
        _events.Enqueue(action, (Math.Max(time.Ticks, Now.Ticks), _order++));

    public void After(TimeSpan wait, Action action) => At(Now + wait, action);

    /// <summary>Runs until a condition holds; false if it does not within the time.</summary>
    public bool Run(TimeSpan time, Func<bool>? until = null)
    {
        MonotonicTime end = Now + time;
        while (_events.TryPeek(out _, out (long Ticks, long) next) && next.Ticks <= end.Ticks)
        {
            Now = new MonotonicTime(next.Ticks);
            _events.Dequeue()();
            Events++;
            if (until?.Invoke() == true)
            {
                return true;
            }
        }

        Now = end;
        return until is null;
    }

    public void Heal()
    {
        IsFaulty = false;
        _cuts.Clear();
        foreach (SimulatedReplica replica in Replicas.Where(static replica => !replica.IsRunning))
        {
            replica.Start();
        }
    }

    /// <summary>Carries a request to its replica and the answer back; exactly one answer or failure comes.</summary>
    public void Send(SimulatedReplica from, QuorumRequest request)
    {
        int target = request.To.Value < 0 ? -1 - request.To.Value : request.To.Value;
        SimulatedReplica to = Replicas[target - 1];
        (ReplicaKey sender, bool isOver) = (from.Key, false);
        // A life's requests end with it.
        QuorumCore core = from.Core;
        if (IsFaulty && _entropy.OneIn(_lossIn * 2))
        {
            After(Delay() * 3, () => Deliver(static _ => { }));
        }

        After(Delay(), () => Deliver(answer => After(Delay(), () => End(() =>
        {
            if (!IsLost(to.Key.Id, sender.Id))
            {
                from.OnAnswer(request, answer);
            }
            else
            {
                from.Take(new QuorumInput.Failed(request, RequestFailure.Disconnected));
            }
        }))));
        After(TimeSpan.FromSeconds(3), () => Fail(RequestFailure.NoAnswer));

        void Deliver(Action<SimulatedAnswer> answer)
        {
            if (!to.IsRunning)
            {
                After(Delay(), () => Fail(RequestFailure.Refused));
            }
            else if (!IsLost(sender.Id, to.Key.Id))
            {
                to.Serve(request, sender, answer);
            }
        }

        void Fail(RequestFailure failure) => End(() => from.Take(new QuorumInput.Failed(request, failure)));

        void End(Action action)
        {
            if (!isOver && from.IsRunning && ReferenceEquals(core, from.Core))
            {
                isOver = true;
                action();
            }
        }
    }

    public override string ToString() => string.Join(", ", Replicas.Select(static replica =>
        $"{replica.Key.Id} {(replica.IsRunning ? replica.Core.Role : null)} epoch {replica.Core.Epoch} of "
        + $"{replica.Core.Leader}, {replica.Core.HighWatermark}/{replica.EndOffset}, voters [{replica.Core.Voters}]"));

    private TimeSpan Delay() =>
        TimeSpan.FromMicroseconds(_entropy.Between(100, IsFaulty ? (_entropy.OneIn(20) ? 400_000 : 30_000) : 2_000));

    private bool IsLost(BrokerId from, BrokerId to) =>
        IsFaulty && (_cuts.Contains((from, to)) || _entropy.OneIn(_lossIn));

    private void Every(TimeSpan interval, Action action)
    {
        After(interval, () =>
        {
            action();
            Every(interval, action);
        });
    }

    private void Work()
    {
        foreach (SimulatedReplica replica in Replicas.Where(static replica => replica.IsRunning))
        {
            if (replica.Core.Role == QuorumRole.Leader)
            {
                replica.Append(_nextValue++);
                After(TimeSpan.FromMilliseconds(_entropy.Between(1, 30)), () =>
                {
                    if (replica.IsRunning)
                    {
                        replica.Sync();
                    }
                });
            }

            if (_entropy.OneIn(150))
            {
                replica.TakeSnapshot();
            }
        }
    }

    private void Disturb()
    {
        if (IsDynamic && Leader is { } leader)
        {
            ChangeVoters(leader);
        }

        if (!IsFaulty)
        {
            return;
        }

        SimulatedReplica victim = Replicas[_entropy.Next(Replicas.Count)];
        if (_entropy.OneIn(_cutIn))
        {
            (BrokerId, BrokerId) cut = (victim.Key.Id, Replicas[_entropy.Next(Replicas.Count)].Key.Id);
            _cuts.Add(cut);
            After(TimeSpan.FromMilliseconds(_entropy.Next(8000)), () => _cuts.Remove(cut));
        }

        if (_entropy.OneIn(_crashIn) && victim.IsRunning)
        {
            Crash(victim);
        }
        else if (_entropy.OneIn(20))
        {
            victim.Take(new QuorumInput.Resigned());
        }
    }

    private void Crash(SimulatedReplica victim)
    {
        bool isVoter = Replicas.Any(replica => replica.Voters.Contains(victim.Key))
            || Audit.CommittedVoters?.Contains(victim.Key) != false;
        victim.Stop(withPower: _entropy.OneIn(2));
        // Only who counts for no majority, and is not about to, may forget.
        if (!isVoter && victim.Key != _lastAdded && _entropy.OneIn(_wipeIn))
        {
            victim.Wipe(new Uuid(8, _nextDirectory++));
        }

        // A static voter may too, one at a time. That takes longer than a leader stays without a majority.
        bool isReplaced =
            !IsDynamic && Replicas.All(static replica => !replica.IsCatchingUp) && _entropy.OneIn(_wipeIn / 2);
        if (isReplaced)
        {
            victim.Wipe(new Uuid(8, _nextDirectory++));
        }

        After(TimeSpan.FromMilliseconds(_entropy.Next(4000) + (isReplaced ? 3500 : 0)), () =>
        {
            if (!victim.IsRunning)
            {
                victim.Start();
            }
        });
    }

    private void ChangeVoters(SimulatedReplica leader)
    {
        Voter? gone = leader.Core.Voters.Voters.FirstOrDefault(
            voter => Replicas.All(replica => !voter.Is(replica.Key)));
        if (gone is not null)
        {
            leader.Change(new VoterChange.Remove(gone.Key));
            return;
        }

        SimulatedReplica chosen = Replicas[_entropy.Next(Replicas.Count)];
        if (leader.Core.Voters.Contains(chosen.Key))
        {
            if (leader.Core.Voters.Count > 1 && _entropy.OneIn(2))
            {
                leader.Change(new VoterChange.Remove(chosen.Key));
            }
        }
        else
        {
            _lastAdded = chosen.Key;
            leader.Change(new VoterChange.Add(
                new Voter { Key = chosen.Key, Endpoints = [] }, AnswerWhenCommitted: _entropy.OneIn(2)));
        }
    }
}
