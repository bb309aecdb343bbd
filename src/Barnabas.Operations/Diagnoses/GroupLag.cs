using Barnabas.Client;
using Barnabas.Kernel;
using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>Compares two samples of a group: where it lags, and whether it catches up. Pure.</summary>
internal sealed class GroupLag
{
    /// <summary>The marker of a transaction has an offset, which many consumers never commit.</summary>
    public const long Negligible = 1;

    private const int MembersMax = 5;

    private readonly GroupDescription _group;
    private readonly ShareWaits _waits;
    private readonly TimeSpan _watched;
    private readonly Change[] _changes;

    /// <summary>Partitions with records but no position. Their lag is at most the whole log.</summary>
    private readonly Change[] _uncommitted;

    private readonly HashSet<TopicPartition> _moving;
    private readonly HashSet<TopicPartition> _pending;
    private readonly TopicPartition[] _atTransaction;
    private readonly IReadOnlyDictionary<TopicPartition, Backlog> _backlogs;
    private readonly ILookup<TopicPartition, GroupMemberDescription> _owners;

    public GroupLag(GroupSample first, GroupSample last, OpenTransactions transactions, ShareWaits waits)
    {
        _backlogs = last.Backlogs;
        _waits = waits;
        _group = last.Group;
        _watched = last.Cluster.Time - first.Cluster.Time;
        _owners = _group.Members.SelectMany(static member => member.Assignment.Select(id => (id, member)))
            .ToLookup(static item => item.id, static item => item.member);
        var before = first.Lags().ToDictionary(static lag => lag.Partition.Id);
        _changes =
        [
            .. last.Lags().Select(now => before.TryGetValue(now.Partition.Id, out var then)
                && then.Partition.LeaderEpoch == now.Partition.LeaderEpoch
                ? new Change(now.Partition, now.Lag, then.Lag, now.Position - then.Position)
                {
                    HasMoved = HasMoved(now.Partition.Id, now.Position - then.Position),
                }
                : new Change(now.Partition, now.Lag, 0, 0) { HasMoved = true, IsNew = true }),
        ];

        var ends = first.Cluster.Partitions()
            .ToDictionary(static partition => partition.Id, static partition => partition.HighWatermark);
        _uncommitted =
        [
            .. from partition in last.Partitions()
               let start = last.LogStarts.GetValueOrDefault(partition.Id, long.MaxValue)
               where partition.HighWatermark > start && !last.Positions.ContainsKey(partition.Id)
                   && !last.ShareErrors.ContainsKey(partition.Id)
               let end = partition.HighWatermark!.Value
               select new Change(partition, end - start, (ends.GetValueOrDefault(partition.Id) ?? end) - start, 0),
        ];
        _pending = [.. last.Pending.SelectMany(static offsets => offsets.Ids)];
        _moving = [.. _changes.Where(static change => change.HasMoved).Select(change => change.Partition.Id)];

        // A consumer that is stuck behind a transaction has read up to it, or has nothing that it could commit.
        Blocking =
        [
            .. transactions.Open.Where(open => new TopicPartition(open.Topic, open.Partition) is var id
                && (!last.Positions.TryGetValue(id, out long position)
                    || (position <= open.FirstOffset
                        && (open.FirstOffset - position <= Negligible || !_moving.Contains(id))))),
        ];

        // An open transaction does not explain why committed records before it are unread.
        _atTransaction =
        [
            .. from open in Blocking
               let id = new TopicPartition(open.Topic, open.Partition)
               where _backlogs.GetValueOrDefault(id) != Backlog.Records
               select id,
        ];

        // The progress of a share group is an estimate. Its start offset is exact, but does not pass a dead letter.
        bool HasMoved(TopicPartition id, long read) =>
            waits.HasDeadLetters(id) ? read > 0 : first.Positions[id] != last.Positions[id];
    }

    /// <summary>The open transactions that the group has not got past.</summary>
    public IReadOnlyList<TransactionStatus> Blocking { get; }

    public bool HasMovedIn(TopicPartition partition) => _moving.Contains(partition);

    public IEnumerable<string> Facts()
    {
        if (_uncommitted.Length > 0)
        {
            long lag = _uncommitted.Sum(static change => change.Lag);
            yield return $"Without an offset: up to {Count(lag, "unread record")} "
                + $"in {Partitions([.. _uncommitted.Select(static change => change.Partition)])}";
        }

        if (_changes.Length == 0)
        {
            yield return "None of its offsets is known in a partition whose leader answers, so its lag is unknown";
            yield break;
        }

        Change most = _changes.MaxBy(static change => change.Lag)!;
        yield return $"Lag: {Count(_changes.Sum(static change => change.Lag), "record")} in "
            + Count(_changes.Length, "partition")
            + (most.Lag > 0 && _changes.Length > 1 ? $", the most in {most.Partition.Id} ({most.Lag})" : "");
        if (With(Backlog.Markers) is [_, ..] marked)
        {
            yield return "Its lag counts markers of transactions, and no record was waiting, in "
                + Partitions([.. marked.Select(static change => change.Partition)]);
        }

        if (_watched > TimeSpan.Zero)
        {
            yield return $"In {Duration(_watched)} it has read "
                + $"{Count(_changes.Sum(static change => change.Read), "record")}, "
                + $"and {Count(_changes.Concat(_uncommitted).Sum(static change => change.Written), "record")} arrived";
        }

        if (_changes.Sum(static change => change.IsNew ? 0 : change.Lag - change.LagBefore) > 0
            && _changes.Sum(static change => change.Lag - change.Written) <= 0)
        {
            yield return "Its lag has grown, but is too small to tell a slow consumer from the delay of commits";
        }

        PartitionStatus[] unknown =
            [.. _changes.Where(static change => change.IsNew).Select(static change => change.Partition)];
        if (unknown.Length > 0)
        {
            yield return $"Not compared, because the leader or the offset is new: {Partitions(unknown)}";
        }
    }

    public IEnumerable<HealthFinding> Findings()
    {
        Change[] lagging =
            [.. _changes.Where(change => IsLagging(change) && !_waits.Explains(change.Partition.Id, change.Lag))];
        HashSet<TopicPartition> blocked =
        [
            .. _atTransaction,
            .. _pending.Except(_moving),
            .. _waits.WithoutState,
            .. _waits.WithFailedFetch,
        ];
        if (_group.Members.Count == 0)
        {
            return lagging.Length == 0 ? BeforeLastOffset(blocked).Concat(BeforeAborted()) :
            [
                Finding(
                    Severity.Warning,
                    "group-empty",
                    lagging,
                    "it has no members; consumers that assign partitions themselves do not count as such"
                    + Doubts(lagging),
                    Step(RemedyKind.AddConsumers, "Start its consumers")),
            ];
        }

        lagging = [.. lagging.Where(change => !blocked.Contains(change.Partition.Id))];
        Change[] uncommitted = [.. _uncommitted.Where(change => !blocked.Contains(change.Partition.Id))];

        // A member that works off a backlog takes its partitions in turns, so some of them do not advance.
        HashSet<string?> busy =
        [
            .. _changes.Where(static change => change.HasMoved
                    && (change.IsNew ? change.Lag : change.LagBefore - (2 * change.Written)) > Negligible)
                .Select(WorkerOf),
        ];
        Change[] stalled = [.. lagging.Where(change => !change.HasMoved && !busy.Contains(WorkerOf(change)))];
        Change[] waiting = [.. uncommitted.Where(change => busy.Contains(WorkerOf(change)))];
        HealthFinding[] findings =
        [
            .. Stalled(stalled),
            .. Trend([.. lagging.Except(stalled), .. waiting], isComplete: stalled.Length == 0),
            .. Growing([.. lagging.Except(stalled), .. waiting]),
            .. Uncommitted([.. uncommitted.Except(waiting)]),
            .. BeforeLastOffset(blocked),
            .. BeforeAborted(),
        ];
        return findings.Select(
            static finding => finding with { IsInferred = finding.IsInferred || finding.Code == "group-stalled" });
    }

    /// <summary>The members of a share group have their partitions together.</summary>
    private string? WorkerOf(Change change) => _group.Type == GroupSample.Share
        ? _owners.Contains(change.Partition.Id) ? GroupSample.Share : null
        : _owners[change.Partition.Id].FirstOrDefault()?.MemberId;

    private Backlog BacklogOf(Change change) => _backlogs.GetValueOrDefault(change.Partition.Id);

    private Change[] With(Backlog backlog) => Array.FindAll(_changes, change => BacklogOf(change) == backlog);

    private bool IsLagging(Change change) => BacklogOf(change) switch
    {
        Backlog.Markers or Backlog.Aborted => false,
        Backlog.Records or Backlog.OpenTransaction when !change.HasMoved => change.LagBefore > 0,
        _ => (change.IsNew || change.LagBefore > Negligible) && change.Lag > Negligible,
    };

    /// <summary>What else may keep these offsets from moving, to be appended to a cause.</summary>
    private string Doubts(IEnumerable<Change> changes) =>
        (changes.Any(change => _backlogs.ContainsKey(change.Partition.Id) && BacklogOf(change) == Backlog.Unknown)
            ? ". The log could not be read up to the next record, so the lag may be only aborted records and markers"
            : "")
        + (_group.Type == GroupSample.Share
            ? ". Any dead letters that wait count as lag; a leader knows them only after a member has fetched from it"
            : "");

    private IEnumerable<HealthFinding> BeforeAborted()
    {
        if (Array.FindAll(With(Backlog.Aborted), static change => !change.HasMoved) is [_, ..] still)
        {
            HealthFinding finding = Finding(
                Severity.Info,
                "group-aborted-records",
                still,
                "only aborted records and markers were waiting; the isolation level of its members is unknown",
                Step(RemedyKind.Wait, "With read_committed there is nothing to do: it moves on with the next record"),
                Step(RemedyKind.CheckClient, "With read_uncommitted, check that its members run and commit"));
            yield return finding with { IsInferred = true };
        }
    }

    /// <summary>For partitions whose log could not be read.</summary>
    private IEnumerable<HealthFinding> BeforeLastOffset(HashSet<TopicPartition> blocked)
    {
        Change[] still =
        [
            .. _changes.Where(change =>
                change is { LagBefore: Negligible, Lag: > 0, HasMoved: false, Partition.Id: var id }
                && BacklogOf(change) == Backlog.Unknown && !blocked.Contains(id) && !_waits.HasDeadLetters(id)),
        ];
        if (still.Length > 0)
        {
            bool isEmpty = _group.Members.Count == 0;
            HealthFinding finding = Finding(
                Severity.Info,
                "group-last-offset",
                still,
                (isEmpty ? "it has no members" : $"it has not moved there for {Duration(_watched)}")
                + "; its next offset is a record that it has not finished, or the marker of a transaction",
                isEmpty
                    ? Step(RemedyKind.AddConsumers, "Start its consumers")
                    : Step(RemedyKind.CheckClient, "Check whether a member is stuck on a record, or commits rarely"));
            yield return finding with { IsInferred = true };
        }
    }

    /// <summary>A consumer that began at the end of a log commits nothing until a record arrives.</summary>
    private IEnumerable<HealthFinding> Uncommitted(Change[] changes)
    {
        if (changes.Length > 0)
        {
            PartitionStatus[] partitions = [.. changes.Select(static change => change.Partition)];
            string key = _group.Type == GroupSample.Share ? "share.auto.offset.reset" : "auto.offset.reset";
            HealthFinding finding = HealthFinding.Of(
                changes.Any(static change => change.Written > 0) ? Severity.Warning : Severity.Info,
                "group-uncommitted",
                $"It has no offset in {Partitions(partitions)}, so it may lag by up to "
                + Count(changes.Sum(static change => change.Lag), "record"),
                $"its members have not got that far, do not commit, or began at the end because of {key}",
                Step(RemedyKind.CheckClient, "Check that they read these partitions, and commit"));
            yield return finding.About(partitions) with { IsInferred = true };
        }
    }

    private static HealthFinding Finding(
        Severity severity, string code, Change[] changes, string cause, params Remedy[] steps)
    {
        PartitionStatus[] partitions =
            [.. changes.OrderByDescending(static change => change.Lag).Select(change => change.Partition)];
        string summary =
            $"It lags by {Count(changes.Sum(static change => change.Lag), "record")} in {Partitions(partitions)}";
        return HealthFinding.Of(severity, code, summary, cause, steps).About(partitions);
    }

    private Remedy Step(RemedyKind kind, string text) => new(kind, text) { Group = _group.GroupId };

    private IEnumerable<HealthFinding> Stalled(Change[] stalled)
    {
        foreach (IGrouping<string?, Change> ofMember in stalled
            .GroupBy(change => _owners[change.Partition.Id].Select(GroupDiagnosis.NameOf).FirstOrDefault())
            .OrderByDescending(static changes => changes.Sum(static change => change.Lag)).Take(MembersMax))
        {
            yield return _group.Type == GroupSample.Share && ofMember.Key is not null
                ? Finding(
                    Severity.Warning,
                    "group-stalled",
                    [.. ofMember],
                    $"it has not finished its oldest record within {Duration(_watched)}{Doubts(ofMember)}",
                    Step(
                        RemedyKind.CheckClient,
                        "Check whether the members poll, and whether one holds a record without acknowledging it, or "
                        + "releases it again and again"))
                : ofMember.Key is null && _owners.Count > 0
                ? Finding(
                    Severity.Warning,
                    "group-unassigned",
                    [.. ofMember],
                    "no member has these partitions",
                    Step(RemedyKind.CheckClient, "Check the subscription"),
                    Step(RemedyKind.DeleteOffsets, "If the group no longer reads the topic, delete its offsets") with
                    {
                        Loses = "its position in that topic",
                    })
                : Finding(
                    Severity.Warning,
                    "group-stalled",
                    [.. ofMember],
                    $"{ofMember.Key ?? "the group"} has committed no progress for at least {Duration(_watched)}"
                    + Doubts(ofMember),
                    Step(
                        RemedyKind.CheckClient,
                        "Check whether that consumer is stuck on a record, has paused, or commits rarely"));
        }
    }

    /// <param name="isComplete">False if other partitions are stalled, so that waiting would not help.</param>
    private IEnumerable<HealthFinding> Trend(Change[] changes, bool isComplete)
    {
        // Between two commits, even a consumer that keeps up seems to lag by what arrives meanwhile.
        ILookup<bool, IGrouping<string?, Change>> byGain = changes.GroupBy(WorkerOf)
            .Where(static own => own.Sum(static change => change.Lag) > 2 * own.Sum(static change => change.Written)
                && own.Any(static change => change.Read != 0 || change.Written > 0))
            .ToLookup(static own => own.Sum(static change => change.Read - change.Written) > 0);
        if (byGain.Contains(false))
        {
            Change[] behind = [.. byGain[false].SelectMany(static own => own)];
            yield return Finding(
                Severity.Warning,
                "group-falling-behind",
                behind,
                Rates(behind),
                _group.Type == GroupSample.Share || _group.Members.Count < _owners.Count
                    ? Step(RemedyKind.AddConsumers, "Add consumers, or make them faster")
                    : Step(
                        RemedyKind.AddPartitions,
                        "Make the consumers faster, or add partitions: there are no more of them than members") with
                    {
                        Topic = behind.MaxBy(static change => change.Lag)!.Partition.Topic,
                    });
        }
        else if (isComplete && byGain.Contains(true))
        {
            Change[] gaining = [.. byGain[true].SelectMany(static own => own)];
            double seconds = byGain[true].Max(own =>
                _watched.TotalSeconds * own.Sum(static change => change.Lag)
                / own.Sum(static change => change.Read - change.Written));
            Remedy wait = Step(RemedyKind.Wait, $"Wait about {Duration(TimeSpan.FromSeconds(Math.Min(1e9, seconds)))}");
            PartitionStatus[] still =
                [.. gaining.Where(static change => !change.HasMoved).Select(change => change.Partition)];
            yield return still.Length == 0
                ? Finding(Severity.Info, "group-catching-up", gaining, Rates(gaining), wait)
                : Finding(
                    Severity.Info,
                    "group-catching-up",
                    gaining,
                    $"{Rates(gaining)}; it did not move in {Partitions(still)}, perhaps because it reads others first",
                    wait,
                    Step(RemedyKind.CheckClient, "If it still does not move there, it has paused or is stuck")) with
                {
                    IsInferred = true,
                };
        }
    }

    /// <summary>
    /// The lags that are too small for <see cref="Trend"/>, of members that have not even committed what was there when
    /// the watch began.
    /// </summary>
    private IEnumerable<HealthFinding> Growing(Change[] changes)
    {
        Change[] growing =
        [
            .. from own in changes.GroupBy(WorkerOf)
               let written = own.Sum(static change => change.Written)
               let lag = own.Sum(static change => change.Lag)
               where lag > written + (Negligible * own.Count()) && lag <= 2 * written
                   && own.Sum(static change => change.Read) < written
               from change in own
               select change,
        ];
        if (growing.Length > 0)
        {
            HealthFinding finding = Finding(
                Severity.Info,
                "group-lag-growing",
                growing,
                $"{Rates(growing)}; it is too slow, or commits less often than every {Duration(_watched)}",
                Step(RemedyKind.Wait, "Repeat this in a minute: if it is too slow, the lag will have grown"));
            yield return finding with { IsInferred = true };
        }
    }

    private string Rates(Change[] changes) =>
        $"it reads {changes.Sum(static change => change.Read) / _watched.TotalSeconds:0} records/s, and "
        + $"{changes.Sum(static change => change.Written) / _watched.TotalSeconds:0} arrive";

    /// <param name="Read">How far the position has moved between the samples.</param>
    private sealed record Change(PartitionStatus Partition, long Lag, long LagBefore, long Read)
    {
        public bool HasMoved { get; init; }

        /// <summary>It got its first position or a new leader between the samples, so its rates are unknown.</summary>
        public bool IsNew { get; init; }

        public long Written => IsNew ? 0 : Lag - LagBefore + Read;
    }
}
