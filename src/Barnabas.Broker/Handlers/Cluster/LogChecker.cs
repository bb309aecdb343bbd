using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;
using LogRange = Barnabas.Protocol.DescribeClusterRequest.LogRange;

namespace Barnabas.Broker;

/// <summary>
/// Checks the directories and logs of this broker when a tool asks, on a thread of its own and for a limited time. It
/// changes no log. From any thread.
/// </summary>
internal sealed class LogChecker(
    LocalTopics topics,
    LogDirectories directories,
    UnwritableDirectories unwritable,
    UncomparedReplicas uncompared,
    NodeSeams seams)
{
    /// <summary>Half of the longest timeout of the commands.</summary>
    private const int TimeoutMsMax = 300_000;

    /// <summary>Checks pile up while a disk hangs.</summary>
    private const int PendingMax = 16;

    /// <summary>For the operation that is under way when the time is up.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private IMailbox? _thread;
    private int _pending;

    public void Reply(Request request, DescribeClusterRequest message, DescribeClusterResponse response)
    {
        Func<string, bool> sees = request.Visibility(Permission.Topic(AccessOperation.Describe)) ?? (static _ => true);
        bool seesCluster = request.Sees(Permission.Cluster(AccessOperation.Describe), Permission.ClusterName);
        bool checksFiles = message.CheckFiles && seesCluster;
        IEnumerable<Partition> requested = message.MeasureLogs.Count == 0
            ? topics.Partitions()
            : message.MeasureLogs.Select(range => topics.Find(new TopicPartition(range.Topic, range.Partition)))
                .OfType<Partition>().Distinct();
        Partition[] listed = !checksFiles ? [] :
        [
            .. requested.GroupBy(static partition => partition.Id.Topic)
                .Where(topic => (message.EventsOfTopic ?? topic.Key) == topic.Key && sees(topic.Key))
                .SelectMany(static topic => topic),
        ];
        // As in DescribeLogDirs, sizes need Describe on the cluster.
        LogRange[] ranges =
        [
            .. message.MeasureLogs.Where(range => topics.Find(new TopicPartition(range.Topic, range.Partition)) is { })
                .DistinctBy(static range => (range.Topic, range.Partition))
                .Where(range => (seesCluster || range.From >= range.To) && sees(range.Topic)),
        ];
        if (message.MeasureLogs.Count > 0)
        {
            // Only the comparison before a move asks for both files and sizes.
            Array.ForEach(listed, partition => uncompared.OnCompared(partition.Id));
        }

        TimeSpan timeout = TimeSpan.FromMilliseconds(Math.Min(message.LogTimeoutMs, TimeoutMsMax));
        PendingReply reply = new(request, response);
        if (Admit() is not { } thread)
        {
            reply.Fire();
            return;
        }

        IMailbox reactor = request.Workspace.Reactor;
        MonotonicTime deadline = seams.Time.Monotonic + timeout;
        reactor.Post(new ActionItem(() => reactor.Arm(reply, timeout + Grace)));
        thread.Post(new ActionItem(() =>
        {
            DescribeClusterResponse found = Check(checksFiles, listed, ranges, deadline);
            Interlocked.Decrement(ref _pending);
            reactor.Post(new ActionItem(() =>
            {
                reactor.Disarm(reply);
                reply.Send(found);
            }));
        }));
    }

    private static DescribeClusterResponse.MeasuredLog Measure(LogDirectory directory, PartitionLog log, LogRange range)
    {
        Offset compactedTo = LogAudit.CompactedTo(directory, log);
        Offset from = Offset.Max(new(range.From), Offset.Max(log.Local.Start, compactedTo));
        Offset to = Offset.Min(new(range.To), log.HighWatermark);
        return new()
        {
            Topic = range.Topic,
            Partition = range.Partition,
            From = from.Value,
            To = to.Value,
            Bytes = from < to ? LogAudit.BytesBetween(log, from, to) ?? -1 : 0,
            CompactedTo = compactedTo.Value,
            GapEnd = log.HasGap ? log.GapEnd.Value : 0,
        };
    }

    private static DescribeClusterResponse.UnwritableDirectory? TestWrite(LogDirectory directory) =>
        directory.Probe.TestWrite() is not { } failure ? null : new()
        {
            Path = directory.Path,
            Reason = $"Log directory {directory.Path} has failed a test: {failure.Message}",
            Fault = (sbyte)(failure.Error switch
            {
                DiskError.NoSpace => DiskFault.Full,
                DiskError.TooManyOpen => DiskFault.TooManyOpenFiles,
                _ => DiskFault.None,
            }),
        };

    /// <returns>Null if too many checks are waiting.</returns>
    private IMailbox? Admit()
    {
        lock (_lock)
        {
            if (Volatile.Read(ref _pending) >= PendingMax)
            {
                return null;
            }

            _thread ??= seams.Scheduler.CreateBlockingMailbox("log-checks", threads: 1);
            Interlocked.Increment(ref _pending);
            return _thread;
        }
    }

    private DescribeClusterResponse Check(
        bool checksFiles, Partition[] listed, LogRange[] ranges, MonotonicTime deadline)
    {
        DescribeClusterResponse found = new() { LogCheck = (sbyte)LogCheckResult.Complete };
        // Directories with a known fault are reported anyway, and one that hangs would block the check.
        LogDirectory[] usable =
        [
            .. directories.All.Where(directory =>
                directory.OfflineReason is null && unwritable.CauseOf(directory) is not (_, DiskFault.Hangs)),
        ];
        found.UnwritableDirectories.AddRange(usable
            .Where(directory => checksFiles && unwritable.CauseOf(directory) is null)
            .Select(TestWrite)
            .OfType<DescribeClusterResponse.UnwritableDirectory>());
        foreach (Partition partition in listed.TakeWhile(_ => GoesOn()))
        {
            try
            {
                if (HomeOf(partition) is not null && LogAudit.LacksFiles(partition.Log))
                {
                    (string topic, int number) = partition.Id;
                    found.LogsWithoutFiles.Add(new() { Topic = topic, Partition = number });
                }
            }
            catch (DiskException)
            {
                found.LogCheck = (sbyte)LogCheckResult.Partial;
            }
        }

        foreach (LogRange range in ranges.TakeWhile(_ => GoesOn()))
        {
            if (topics.Find(new TopicPartition(range.Topic, range.Partition)) is { } partition
                && HomeOf(partition) is { } home)
            {
                DescribeClusterResponse.MeasuredLog measured = Measure(home, partition.Log, range);
                if (checksFiles)
                {
                    measured.LogStart = partition.Log.LogStartOffset.Value;
                    measured.UnexpiredFrom = LogAudit.UnexpiredFrom(partition.Log, seams.Time.UnixMilliseconds).Value;
                }

                found.MeasuredLogs.Add(measured);
            }
        }

        return found;

        LogDirectory? HomeOf(Partition partition) =>
            partition.IsOnline && directories.Holding(partition.Log) is { } home && usable.Contains(home) ? home : null;

        bool GoesOn()
        {
            bool goesOn = seams.Time.Monotonic < deadline;
            found.LogCheck = goesOn ? found.LogCheck : (sbyte)LogCheckResult.Partial;
            return goesOn;
        }
    }

    /// <summary>Sends the result or, when it fires, that there is none. On one thread at a time.</summary>
    private sealed class PendingReply(Request request, DescribeClusterResponse response) : TimerItem
    {
        private bool _isSent;

        public override void Fire() => Send(new() { LogCheck = (sbyte)LogCheckResult.Blocked });

        public void Send(DescribeClusterResponse found)
        {
            if (!_isSent)
            {
                _isSent = true;
                response.LogCheck = found.LogCheck;
                response.UnwritableDirectories.AddRange(found.UnwritableDirectories);
                response.LogsWithoutFiles.AddRange(found.LogsWithoutFiles);
                response.MeasuredLogs.AddRange(found.MeasuredLogs);
                request.Reply(response);
            }
        }
    }
}
