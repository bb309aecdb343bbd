using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// Carries out the decisions of <see cref="OfflineCandidates"/> under a KRaft controller that compares no logs. That
/// one elects a replica only if it is assigned to a directory that is online. On the metadata mailbox.
/// </summary>
/// <remarks>
/// Only the response to a heartbeat shows the kind of controller. Until then no damaged log is reported as offline,
/// which could trigger an unclean election, and the broker stays fenced.
/// </remarks>
internal sealed class OfflineLeaders(
    IReplicaMetadata metadata,
    LocalReplicas replicas,
    ReplicaLogs logs,
    OfflineCandidates candidates,
    DirectoryAssignments assignments,
    CoordinatorLeaderships coordinators,
    IBrokerEvents events,
    IMailbox mailbox) : TimerItem
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>A shutdown must end cleanly also without a controller.</summary>
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(1);

    private readonly Dictionary<TopicIdPartition, Reported> _reported = [];
    private Action? _whenReported;
    private bool? _areLogsIgnored;
    private bool _isRequestInFlight;
    private bool _hasReportedFencing;
    private bool _isStopped;

    /// <summary>Runs an action once the places of the logs that were damaged at the start are decided.</summary>
    public void WhenReported(Action action)
    {
        if (metadata.HasDirectoryAssignment ? logs.Damaged.Any() : FindUnelectable().Count > 0)
        {
            _whenReported = action;
        }
        else
        {
            action();
        }
    }

    /// <summary>See <see cref="BrokerLease.AreLogsIgnored"/>. From any thread.</summary>
    public void OnControllerChanged(bool areLogsIgnored) => mailbox.Post(new ActionItem(() =>
    {
        _areLogsIgnored = logs.DefersDamaged = areLogsIgnored;
        Fire();
    }));

    /// <summary>
    /// Ends a controlled shutdown. The metadata name the directories with the latest folders again, so that the next
    /// start recognizes any other folder as outdated.
    /// </summary>
    public void Leave(Action whenDone)
    {
        Stop();
        List<TopicIdPartition> unnamed =
        [
            .. from entry in _reported
               where entry.Value.Place == DirectoryId.Migrating
                   && metadata.HasDirectoryAssignment
                   && metadata.StateOf(entry.Key) is { } state
                   && !Candidacy.MayCompleteReassignment(state, metadata.Self)
               select entry.Key,
        ];
        unnamed.ForEach(id => assignments.Add(id, logs.Folders.OfflinePlaceOf(id)));
        Action? pending = whenDone;
        void Finish() => Interlocked.Exchange(ref pending, null)?.Invoke();

        if (unnamed.Count == 0)
        {
            Finish();
            return;
        }

        mailbox.Arm(new ActionTimer(Finish), LeaveTimeout);
        assignments.WhenAcknowledged(Finish);
    }

    public void Stop() => _isStopped = true;

    public override void Fire()
    {
        if (_isStopped)
        {
            return;
        }

        bool compares = _areLogsIgnored == false;
        if (compares || (metadata.MayLead && !_isRequestInFlight))
        {
            ReviewAll();
            _isRequestInFlight = true;
            assignments.WhenAcknowledged(() => _isRequestInFlight = false);
            EndStart(compares);
        }

        if (!compares)
        {
            mailbox.Arm(this, Interval);
        }
    }

    /// <summary>Without directories in the metadata, only a fenced broker keeps a log from being elected.</summary>
    private void EndStart(bool compares)
    {
        if (_whenReported is null
            || compares
            || metadata.HasDirectoryAssignment
            || FindUnelectable() is not [_, ..] unelectable)
        {
            (Action? action, _whenReported) = (_whenReported, null);
            action?.Invoke();
        }
        else if (!_hasReportedFencing)
        {
            _hasReportedFencing = true;
            events.ClusterImpaired($"This broker stays fenced: {CandidacyAdvice.OfUnelectable(unelectable)}");
        }
    }

    private List<TopicPartition> FindUnelectable() =>
    [
        .. from id in logs.Damaged
           let partition = replicas.Find(id)
           where partition is not null
               && metadata.StateOf(id) is { } state
               && candidates.MustNotBeElected(partition, state)
           select partition.Id,
    ];

    private void ReviewAll()
    {
        List<(TopicPartition Id, string Problem)> news = [];
        foreach (TopicIdPartition id in logs.Damaged.Union(_reported.Keys).Order().ToList())
        {
            Reported? last = _reported.GetValueOrDefault(id);
            if (replicas.Find(id) is not { IsOnline: false } partition || metadata.StateOf(id) is not { } state)
            {
                Forget(id);
                continue;
            }

            Reported now = _reported[id] = Review(partition, state, last);
            if (now.Problem is not null && now.Problem != last?.Problem)
            {
                news.Add((partition.Id, now.Problem));
            }
        }

        candidates.SendRequests();
        foreach (var ids in news.GroupBy(static entry => entry.Problem, static entry => entry.Id))
        {
            events.ClusterImpaired($"Not serving {PartitionNames.Of(ids)}: {ids.Key}");
        }
    }

    private Reported Review(Partition partition, PartitionImage state, Reported? last)
    {
        TopicIdPartition id = new(partition.TopicId, partition.Id.Partition);
        UncleanSetting setting =
            metadata.AllowsUncleanElections(partition.Id.Topic) ? UncleanSetting.On : UncleanSetting.Off;
        if (_areLogsIgnored == false)
        {
            candidates.Remove(partition.Id);
        }
        else if (candidates.Review(partition, state, setting))
        {
            replicas.AcceptLoss(partition);
            replicas.LeadOrFollow(partition.Id, partition.TopicId, state);
            coordinators.OnApplied(partition.Id.Topic);
            return new Reported(partition.Id, Place: null, Problem: null);
        }

        Uuid? offered = candidates.IsOffered(partition.Id) ? OnlinePlaceOf(partition, state, setting) : null;
        Uuid place = offered ?? logs.Folders.OfflinePlaceOf(id);
        // Apache Kafka elects when it unfences the broker, or with an assignment that finds the replica online already.
        // One more assignment after the election could complete a reassignment.
        bool awaitsElection = offered is not null
            && !state.HasLeader
            && ClusterView.IsAlive(metadata.Image, metadata.Self)
            && Candidacy.IsElectedCleanly(state, metadata.Self);
        // The image may not show the last assignment yet.
        bool hasMoved = place != state.DirectoryOf(metadata.Self) || place != (last?.Place ?? place);
        if (metadata.HasDirectoryAssignment && (awaitsElection || hasMoved))
        {
            assignments.Add(id, place);
        }

        bool isBarred = _areLogsIgnored != false
            && metadata.HasDirectoryAssignment
            && candidates.MustNotBeElected(partition, state);
        string? problem = isBarred ? CandidacyAdvice.OfUnelectable([partition.Id]) : candidates.ProblemOf(partition.Id);
        return new Reported(partition.Id, place, problem);
    }

    /// <summary>
    /// The metadata must not name a folder that may be outdated, because the next start would trust it. Without a
    /// directory they no longer show the latest folder, and only the generations in this broker's present directories
    /// do. So the result is null unless those are stored, and the log may continue or has to keep a shorter one from
    /// being elected. The command and a controller's own file can elect that one whatever the setting shows here.
    /// </summary>
    private Uuid? OnlinePlaceOf(Partition partition, PartitionImage state, UncleanSetting setting)
    {
        bool isNeeded = setting == UncleanSetting.On || state.Replicas.Length > 1;
        return logs.HomeIfLatest(partition)?.Id
            ?? (isNeeded && logs.Folders.Generations.WereSaved ? DirectoryId.Migrating : null);
    }

    private void Forget(TopicIdPartition id)
    {
        if (_reported.Remove(id, out Reported? last))
        {
            candidates.Remove(last.Id);
        }
    }

    /// <param name="Place">The directory that the controller was last told, unless the log was opened since.</param>
    private sealed record Reported(TopicPartition Id, Uuid? Place, string? Problem);
}
