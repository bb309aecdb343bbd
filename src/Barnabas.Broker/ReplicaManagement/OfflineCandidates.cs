using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// The logs that are damaged or may be outdated, and that a controller which compares no logs may still elect. It would
/// otherwise take any open log, however short. Such a log leads without serving, until it gives way to one that has as
/// much or continues instead of one that has less: see <see cref="Candidacy"/>. On the metadata mailbox; blocks.
/// </summary>
internal sealed class OfflineCandidates(
    IReplicaMetadata metadata, ReplicaLogs logs, LogComparisons comparisons, TimeProvider time)
{
    /// <summary>An attempt to open a log reads it, and logs its failure.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(30);

    /// <summary>Most waits end with the next response or election.</summary>
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(3);

    private readonly Dictionary<TopicPartition, Candidate> _candidates = [];

    /// <summary>True for a broker that the metadata may list as alive after it has stopped.</summary>
    public Func<BrokerId, bool> MayHaveStopped { get; set; } = static _ => false;

    /// <summary>True if the controller must not be told that the replica is offline.</summary>
    public bool IsOffered(TopicPartition id) => _candidates.GetValueOrDefault(id) is { IsOffered: true };

    /// <summary>True if it was compared with a better log. False also before its first review.</summary>
    public bool HasGivenWay(TopicPartition id) => _candidates.GetValueOrDefault(id) is { IsOffered: false };

    /// <summary>What a replica has been waiting for, and what the operator can do; null if nothing.</summary>
    public string? ProblemOf(TopicPartition id) => _candidates.GetValueOrDefault(id)?.LastingProblem;

    /// <summary>True if the log is offline and has records, no other replica runs and leads, and it may.</summary>
    public bool MayBeCandidate(Partition partition, PartitionImage state) =>
        (state.Leader == metadata.Self || !ClusterView.IsAlive(metadata.Image, state.Leader))
        && logs.FindRemains(partition) is not null
        && !MustNotBeElected(partition, state);

    /// <summary>
    /// True if electing an offline log could complete a reassignment, and so remove replicas that Apache Kafka would
    /// keep: its broker would not start with that log, or would fail its directory.
    /// </summary>
    public bool MustNotBeElected(Partition partition, PartitionImage state) =>
        Candidacy.MayCompleteReassignment(state, metadata.Self)
        && !state.Isr.Contains(metadata.Self)
        && !ClusterView.IsAlive(metadata.Image, state.Leader)
        && !partition.IsOnline
        && logs.Folders.HoldersOf(partition.Id, partition.TopicId) is [var holder, .. var others]
        && (others.Count > 0 || holder.Incomplete.HasMalformedEpochFile(partition.Id));

    /// <summary>Decides anew. True if the log has to be opened now, with the records that are left.</summary>
    /// <param name="mayLackDirectory">Later records may be in a directory that this broker lacks.</param>
    /// <param name="mayBeRestored">The state may be from a backup, so its ISR proves nothing.</param>
    public bool Review(
        Partition partition,
        PartitionImage state,
        UncleanSetting setting,
        bool mayLackDirectory = false,
        bool mayBeRestored = false)
    {
        TopicPartition id = partition.Id;
        if (!MayBeCandidate(partition, state))
        {
            Remove(id);
            return false;
        }

        bool isLatest = !mayLackDirectory && logs.HomeIfLatest(partition) is not null;
        if (!_candidates.TryGetValue(id, out Candidate? candidate) || candidate.TopicId != partition.TopicId)
        {
            comparisons.Remove(id);
            _candidates[id] = candidate = new Candidate(partition.TopicId)
            {
                // Decided once: a replica that was killed leaves the ELR just before it can be compared.
                MayContinueAlone = isLatest && !mayBeRestored && (state.Replicas.Length == 1 || IsOnlyCandidate(state)),
            };
        }

        // An operator who turns the setting on while the log waits gives up the replicas that were not compared.
        candidate.MayContinueAlone |= setting == UncleanSetting.Off;
        List<PeerReplica> peers =
            comparisons.Compare(id, state.LeaderEpoch, logs.FindRemains(partition)!, PeersOf(partition, state));
        peers.RemoveAll(peer => peer.Log == PeerLog.Unreachable && MayHaveStopped(peer.Broker));
        Candidacy decision = Candidacy.Decide(peers, setting == UncleanSetting.On, candidate.MayContinueAlone);
        bool leads = state.Leader == metadata.Self;
        bool mayRemoveOthers = Candidacy.MayCompleteReassignment(state, metadata.Self);
        if (decision.Step == CandidacyStep.GiveWay
            && mayRemoveOthers
            && metadata.IsControlledByQuorum(id)
            && Candidacy.IsElectedCleanly(state, metadata.Self))
        {
            // Without ELR this replica stays in the ISR when it stops, so a later election completes the reassignment.
            bool needsSetting = setting != UncleanSetting.On && !metadata.Image.HasEligibleLeaderReplicas;
            decision = decision with
            {
                Step = needsSetting ? CandidacyStep.AwaitSettingAndShutdown : CandidacyStep.AwaitShutdown,
            };
        }

        if (decision.Step != CandidacyStep.AwaitSuccessor)
        {
            candidate.IsOffered = decision.Step != CandidacyStep.GiveWay;
        }

        candidate.OnProblem(CandidacyAdvice.Of(decision, isLatest, leads, mayRemoveOthers, setting), time.Monotonic);
        if (decision.Step != CandidacyStep.Continue || !leads || time.Monotonic < candidate.NextAttempt)
        {
            return false;
        }

        candidate.NextAttempt = time.Monotonic + RetryInterval;
        return true;
    }

    /// <summary>To be called after the reviews.</summary>
    public void SendRequests() => comparisons.SendRequests();

    public void Remove(TopicPartition id)
    {
        if (_candidates.Remove(id))
        {
            comparisons.Remove(id);
        }
    }

    /// <summary>Without in-sync and eligible replicas, Apache Kafka elects the last known leader.</summary>
    private bool IsOnlyCandidate(PartitionImage state) =>
        (state is { Isr.IsEmpty: true, Elr.IsEmpty: true } ? state.LastKnownElr : [.. state.Isr, .. state.Elr])
            is [var only]
        && only == metadata.Self
        && state.LeaderRecoveryState == LeaderRecoveryState.Recovered;

    private List<PeerReplica> PeersOf(Partition partition, PartitionImage state)
    {
        // In ZooKeeper mode only the image shows which replicas are offline.
        PartitionImage places = metadata.Image.FindPartition(new(partition.TopicId, partition.Id.Partition)) ?? state;
        List<PeerReplica> peers = [];
        foreach (BrokerId id in state.Replicas.Where(replica => replica != metadata.Self))
        {
            if (metadata.Image.TryGetBroker(id, out BrokerRegistration? broker) && broker.IsActive)
            {
                bool isElectable = !places.Replicas.Contains(id) || broker.HasOnline(places.DirectoryOf(id));
                peers.Add(new(id, broker.Epoch, isElectable, state.Isr.Contains(id) || state.Elr.Contains(id)));
            }
        }

        return peers;
    }

    private sealed class Candidate(Uuid topicId)
    {
        private string? _problem;
        private MonotonicTime _warnAt;

        public Uuid TopicId => topicId;

        public bool IsOffered { get; set; } = true;

        public bool MayContinueAlone { get; set; }

        public string? LastingProblem { get; private set; }

        public MonotonicTime NextAttempt { get; set; }

        public void OnProblem(string? problem, MonotonicTime now)
        {
            if (problem != _problem)
            {
                (_problem, _warnAt) = (problem, now + WarningDelay);
            }
            else if (now >= _warnAt)
            {
                LastingProblem = problem;
            }
        }
    }
}
