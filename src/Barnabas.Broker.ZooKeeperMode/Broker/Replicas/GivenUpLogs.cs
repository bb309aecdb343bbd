using System.Globalization;

using Barnabas.Kernel;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Sets aside the logs that the operator has given up, by an election or a <see cref="Resumption"/>, before they can
/// replace newer records (I-78). Pauses retention again for logs that the operator was not shown, and for those that
/// are still served. On the metadata mailbox; blocks.
/// </summary>
/// <remarks>Each log directory stores the timestamp of the last resumption that has left no such log in it.</remarks>
internal sealed class GivenUpLogs
{
    private const string Subject = "given-up logs";
    private const string Resume = "run 'barnabas zookeeper resume-retention' again";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>After a pause the controller writes back what it knows. The command waits a little longer.</summary>
    private static readonly TimeSpan RepairTime = TimeSpan.FromSeconds(1.5);

    private readonly BrokerId _self;
    private readonly TreeSession _session;
    private readonly OutdatedReplicas _outdated;
    private readonly ForgottenLogs _forgotten;
    private readonly UnassignedReplicas _unassigned;
    private readonly StoredLogs _logs;
    private readonly ZooKeeperProblems _problems;
    private readonly IMailbox _mailbox;
    private readonly MirroredFile _file;
    private readonly List<(LogDirectory Directory, long Timestamp)> _stored;
    private readonly Action<WatchEvent> _watch;
    private readonly ActionTimer _retry;

    /// <summary>The last resumption that this process has acted on.</summary>
    private long _handled;

    /// <summary>The resumption in the tree at the start. It does not cover the logs of a disk that is back.</summary>
    private long _atStart;

    /// <summary>The last resumption for which the controller has had its <see cref="RepairTime"/>.</summary>
    private long _awaited;

    private bool _isRunning;

    public GivenUpLogs(
        BrokerId self,
        LogDirectories directories,
        TreeSession session,
        OutdatedReplicas outdated,
        ForgottenLogs forgotten,
        UnassignedReplicas unassigned,
        StoredLogs logs,
        ZooKeeperProblems problems,
        IMailbox mailbox)
    {
        (_self, _session, _outdated, _forgotten, _unassigned) = (self, session, outdated, forgotten, unassigned);
        (_logs, _problems, _mailbox) = (logs, problems, mailbox);
        _file = new MirroredFile(directories, ".barnabas-resumed");
        _stored = [.. _file.ReadEach().Select(static copy => (copy.Directory, TimestampIn(copy.Lines)))];
        _handled = _stored.Select(static copy => copy.Timestamp).DefaultIfEmpty().Min();
        _watch = _ => Watch();
        _retry = new ActionTimer(Watch);
        session.Ended += () => mailbox.Disarm(_retry);
    }

    /// <summary>Pauses retention again.</summary>
    public Action? FoundUndecided { get; set; }

    /// <summary>Pauses retention again, and makes the next process report the replicas as forgotten.</summary>
    public required Action FoundServed { get; init; }

    /// <summary>Before the logs are opened. The broker may have become a replica again while it was down.</summary>
    public void Start(ZnodeTree tree, TreeContents contents, TreeStamp stamp)
    {
        _isRunning = true;
        bool isRestored = stamp.IsRestored(tree);
        if (!stamp.IsFirstToNoticeRestore(tree))
        {
            RestoreMark.AddedAfterElection(tree, contents, _self)
                .Where(id => isRestored || _outdated.Contains(id)).ToList().ForEach(SetAside);
        }

        if (Resumption.In(tree) is not { } resumption)
        {
            return;
        }

        _atStart = resumption.Content.Timestamp;
        if (resumption.IsObsolete || stamp.IsFirstToNoticeRestore(tree))
        {
            Finish(_atStart);
            return;
        }

        foreach (TopicPartition id in _stored.Where(copy => copy.Timestamp < _atStart)
            .SelectMany(static copy => copy.Directory.PartitionsAtStart).Distinct().ToList())
        {
            LogAssignment assignment = AssignmentOf(id, resumption);
            if (assignment == LogAssignment.Unassigned)
            {
                _outdated.Add(id);
            }
            // Apache Kafka may have begun the log of a later partition itself.
            else if (assignment == LogAssignment.Reassigned
                || (assignment == LogAssignment.Recreated && (isRestored || _outdated.Contains(id))))
            {
                SetAside(id);
            }
        }
    }

    /// <summary>To be called when the logs are open, and in each later session.</summary>
    public void Watch()
    {
        if (_isRunning && _session.Current is { } client)
        {
            client.Exists(ZnodePaths.Resumed, found => Read(client, found), _watch);
        }
    }

    public void OnPauseEnded() => _problems.Clear(Subject);

    public void Stop()
    {
        _isRunning = false;
        _mailbox.Disarm(_retry);
    }

    private static long TimestampIn(string[] lines) =>
        lines is [var line] && long.TryParse(line, CultureInfo.InvariantCulture, out long timestamp) ? timestamp : 0;

    private void Read(IZooKeeper client, ZooKeeperResult found)
    {
        if (ZnodeCalls.HasFailed(found))
        {
            RetryAfter(RetryInterval);
        }
        else if (found.IsOk)
        {
            ZnodeTree tree = new();
            IEnumerable<string> topics = _forgotten.Unserved.Select(static id => id.Topic).Distinct();
            TreeReader.ReadNodes(client, Resumption.Paths, tree, first =>
                TreeReader.ReadTopics(client, topics, tree, second => OnRead(tree, first ?? second)));
        }
    }

    private void OnRead(ZnodeTree tree, ZnodeProblem? problem)
    {
        if (problem is not null)
        {
            RetryAfter(RetryInterval);
        }
        else if (_isRunning && Resumption.In(tree) is { } resumption && resumption.Content.Timestamp > _handled)
        {
            Handle(resumption);
        }
    }

    private void Handle(Resumption resumption)
    {
        long timestamp = resumption.Content.Timestamp;
        if (resumption.IsObsolete)
        {
            Finish(timestamp);
            return;
        }

        bool isGivingUp = timestamp != _atStart && resumption.Content.GivingUp.Contains(_self);
        ILookup<LogAssignment, TopicPartition> logs = _forgotten.Unserved.ToLookup(id => AssignmentOf(id, resumption));
        List<TopicPartition> undecided = isGivingUp ? [] : [.. logs[LogAssignment.Unassigned]];
        logs[LogAssignment.Unassigned].Except(undecided)
            .Concat(logs[LogAssignment.Reassigned]).Concat(logs[LogAssignment.Recreated]).ToList().ForEach(SetAside);
        _outdated.Save();
        _forgotten.Report();
        if (undecided.Count > 0)
        {
            _handled = timestamp;
            _problems.Set(Subject, "Retention is paused again: it was resumed before this broker had reported its "
                + $"logs of {PartitionNames.Of(undecided)}, which ZooKeeper does not assign to it. To assign them or "
                + $"give them up, {Resume}");
            FoundUndecided?.Invoke();
        }
        else
        {
            _unassigned.Find(served => OnServed(timestamp, served));
        }
    }

    /// <summary>Clients are still sent to such replicas, so their logs cannot be set aside.</summary>
    private void OnServed(long timestamp, List<TopicPartition>? served)
    {
        if (!_isRunning || timestamp <= _handled)
        {
            return;
        }

        if (served is [])
        {
            Finish(timestamp);
        }
        else if (served is null || _awaited != timestamp)
        {
            _awaited = timestamp;
            RetryAfter(RepairTime);
        }
        else
        {
            _handled = timestamp;
            _problems.Set(Subject, $"Retention is paused again: this broker serves {PartitionNames.Of(served)}, which "
                + "ZooKeeper does not assign to it. Write the replicas back to the topic's znode. To give their "
                + $"records up instead, restart all brokers. Then {Resume}");
            FoundServed();
        }
    }

    private LogAssignment AssignmentOf(TopicPartition id, Resumption resumption) =>
        resumption.AssignmentOf(id, _logs.IdOf(id, Uuid.Zero), _self);

    private void SetAside(TopicPartition id)
    {
        _logs.SetAside(id, "It was given up after a restore of ZooKeeper");
        if (!_logs.HasFiles(id))
        {
            _outdated.Remove(id);
        }
    }

    /// <summary>If the write fails, the next process checks the logs again.</summary>
    private void Finish(long timestamp)
    {
        if (timestamp > _handled)
        {
            _handled = timestamp;
            _file.Write([timestamp.ToString(CultureInfo.InvariantCulture)]);
        }
    }

    private void RetryAfter(TimeSpan delay)
    {
        if (_isRunning)
        {
            _mailbox.Arm(_retry, delay);
        }
    }
}
