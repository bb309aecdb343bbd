using Barnabas.Kernel;

namespace Barnabas.Raft;

/// <summary>
/// Changes the voters, one at a time and only if the previous change is committed, so that two consecutive majorities
/// always overlap (KIP-853). Exists for one leadership. A pure core.
/// </summary>
/// <remarks>
/// Add and update: requested → the node is asked for its versions → in the log → committed. Remove: in the log →
/// committed. With kraft.version 0 the log does not contain the voters; their data are kept in memory for the upgrade.
/// </remarks>
public sealed class VoterChanges
{
    private readonly ReplicaKey _self;
    private readonly QuorumCore _core;
    private readonly VoterHistory _history;
    private readonly TimeSpan _timeout;
    private VoterSet _described;
    private VoterChange? _pending;
    private long _offset = -1;
    private bool _hasResponse;

    /// <param name="self">This leader with its directory and endpoints.</param>
    /// <param name="timeout"><c>controller.quorum.request.timeout.ms</c>: when a change is given up.</param>
    public VoterChanges(Voter self, QuorumCore core, VoterHistory history, TimeSpan timeout)
    {
        _self = self.Key;
        _core = core;
        _history = history;
        _timeout = timeout;
        _described = core.Voters.Find(self.Key.Id) is null ? core.Voters : core.Voters.WithDescribed(self);
    }

    /// <summary>When <see cref="OnTime"/> must be called.</summary>
    public MonotonicTime Deadline { get; private set; } = MonotonicTime.Never;

    /// <summary>Starts a change.</summary>
    public VoterChangeStep Begin(VoterChange change, short kraftVersion, MonotonicTime now)
    {
        if (RefusalOf(change, kraftVersion, now) is { } refusal)
        {
            return refusal;
        }

        _pending = change;
        _offset = -1;
        _hasResponse = false;
        Deadline = now + _timeout;
        return change switch
        {
            VoterChange.Add add => new VoterChangeStep { RequestVersions = add.Voter },
            VoterChange.Update update => new VoterChangeStep { RequestVersions = update.Voter },
            VoterChange.Remove remove => new VoterChangeStep { Append = _history.Current.Without(remove.Voter) },
            _ => default,
        };
    }

    /// <summary>The node has responded with its supported levels of kraft.version; null if it has not.</summary>
    public VoterChangeStep OnVersions(
        BrokerId node, (short Min, short Max)? levels, short kraftVersion, MonotonicTime now)
    {
        Voter? voter = _pending switch
        {
            VoterChange.Add add => add.Voter,
            VoterChange.Update update => update.Voter,
            _ => null,
        };
        if (voter is null || voter.Key.Id != node || _offset >= 0)
        {
            return default;
        }

        if (levels is not { } range)
        {
            return End(ErrorCode.RequestTimedOut, $"Node {voter.Key} does not respond at its address.");
        }

        if (kraftVersion < range.Min || kraftVersion > range.Max)
        {
            return End(
                ErrorCode.InvalidRequest,
                $"Node {voter.Key} supports kraft.version {range.Min} to {range.Max}, the cluster has {kraftVersion}.");
        }

        voter = voter with { KRaftVersionMin = range.Min, KRaftVersionMax = range.Max };
        return _pending is VoterChange.Add ? AddNow(voter, now) : UpdateNow(voter, kraftVersion);
    }

    /// <summary>The set of <see cref="VoterChangeStep.Append"/> was written at this offset.</summary>
    public VoterChangeStep OnAppended(long offset)
    {
        _offset = offset;
        if (_pending is VoterChange.Remove or VoterChange.Add { AnswerWhenCommitted: true })
        {
            return default;
        }

        _hasResponse = true;
        return new VoterChangeStep { Result = ErrorCode.None };
    }

    /// <summary>The high watermark has advanced.</summary>
    public VoterChangeStep OnCommitted()
    {
        VoterChangeStep step = _pending is not null && _offset >= 0 && _core.HighWatermark > _offset
            ? End(ErrorCode.None, null)
            : default;
        return step with { Resign = _core.HasCommittedInEpoch && IsCommitted() && !_history.Current.Contains(_self) };
    }

    /// <summary>Gives up a change after the timeout. If it is in the log, it may still be committed.</summary>
    public VoterChangeStep OnTime(MonotonicTime now) => now < Deadline
        ? default
        : End(ErrorCode.RequestTimedOut, "The change of the voters has timed out, but may still take effect.");

    /// <summary>This replica is no longer the leader.</summary>
    public VoterChangeStep Abort() => _pending is null
        ? default
        : End(ErrorCode.NotLeaderOrFollower, "The leader has changed. The change of the voters may still take effect.");

    /// <summary>
    /// For the upgrade of kraft.version from 0 to 1: the voters with their directories and endpoints, which must be
    /// written with the new level. Null if the data of a voter are missing or it does not support the level.
    /// </summary>
    public VoterSet? TryUpgrade(short kraftVersion, out string? lack)
    {
        Voter? missing = _described.Voters.FirstOrDefault(voter =>
            voter.Key.Directory.IsZero || kraftVersion < voter.KRaftVersionMin || kraftVersion > voter.KRaftVersionMax);
        lack = missing is null
            ? null
            : $"Voter {missing.Key.Id} has not confirmed that it supports kraft.version {kraftVersion}.";
        return missing is null ? _described : null;
    }

    private VoterChangeStep? RefusalOf(VoterChange change, short kraftVersion, MonotonicTime now)
    {
        if (change is VoterChange.Add { Voter.HasFittingEndpoints: false }
            or VoterChange.Update { Voter.HasFittingEndpoints: false })
        {
            return VoterChangeStep.Refuse(ErrorCode.InvalidRequest, "The listeners of the voter are too long.");
        }

        if (_pending is not null)
        {
            return VoterChangeStep.Refuse(ErrorCode.RequestTimedOut, "Another change of the voters is in progress.");
        }

        if (!_core.HasCommittedInEpoch)
        {
            return VoterChangeStep.Refuse(ErrorCode.RequestTimedOut, "The leader has not committed a record yet.");
        }

        if (change is VoterChange.Update)
        {
            return null;
        }

        if (kraftVersion == 0)
        {
            return VoterChangeStep.Refuse(
                ErrorCode.UnsupportedVersion, "Changing the voters requires kraft.version 1, but the cluster has 0.");
        }

        if (!IsCommitted())
        {
            return VoterChangeStep.Refuse(ErrorCode.RequestTimedOut, "The last change of voters is not committed yet.");
        }

        VoterSet voters = _history.Current;
        return change switch
        {
            VoterChange.Add add when voters.Find(add.Voter.Key.Id) is not null => VoterChangeStep.Refuse(
                ErrorCode.DuplicateVoter, $"Node {add.Voter.Key.Id} is already a voter: {voters}."),
            VoterChange.Remove remove when !voters.Contains(remove.Voter) => VoterChangeStep.Refuse(
                ErrorCode.VoterNotFound, $"{remove.Voter} is not a voter: {voters}."),
            VoterChange.Remove when voters.Count == 1 => VoterChangeStep.Refuse(
                ErrorCode.InvalidRequest, "The last voter cannot be removed."),
            VoterChange.Remove remove when !CanCommit(voters.Without(remove.Voter), now) => VoterChangeStep.Refuse(
                ErrorCode.RequestTimedOut, $"Too few of the other voters answer to go on without {remove.Voter}."),
            _ => null,
        };
    }

    /// <summary>
    /// True if a majority of these voters fetches. Otherwise they would end the quorum: nothing could be committed any
    /// more, not even their replacement.
    /// </summary>
    private bool CanCommit(VoterSet voters, MonotonicTime now) => voters.Majority <= voters.Voters.Count(voter =>
        voter.Is(_self) || (_core.ProgressOf(voter)?.LastFetch is { } last && now - last < _timeout));

    private bool IsCommitted() => _history.Offset is { } offset && offset < _core.HighWatermark;

    private VoterChangeStep AddNow(Voter voter, MonotonicTime now)
    {
        // The log of a voter that lags behind would delay the next commits.
        bool isCaughtUp = _core.Progress.Any(replica =>
            replica.Replica == voter.Key && replica.LastCaughtUp is { } at && now - at < TimeSpan.FromHours(1));
        return isCaughtUp
            ? new VoterChangeStep { Append = _history.Current.With(voter) }
            : End(ErrorCode.RequestTimedOut, $"Node {voter.Key} has not caught up with the leader's log yet.");
    }

    private VoterChangeStep UpdateNow(Voter voter, short kraftVersion)
    {
        if (kraftVersion == 0)
        {
            if (_described.Find(voter.Key.Id) is null)
            {
                return End(ErrorCode.VoterNotFound, null);
            }

            _described = _described.WithDescribed(voter);
            return End(ErrorCode.None, null);
        }

        return !IsCommitted() ? End(ErrorCode.RequestTimedOut, null)
            : !_history.Current.Contains(voter.Key) ? End(ErrorCode.VoterNotFound, null)
            : _history.Current.WithUpdated(voter).Equals(_history.Current) ? End(ErrorCode.None, null)
            : new VoterChangeStep { Append = _history.Current.WithUpdated(voter) };
    }

    private VoterChangeStep End(ErrorCode error, string? message)
    {
        _pending = null;
        Deadline = MonotonicTime.Never;
        return _hasResponse ? default : new VoterChangeStep { Result = error, Message = message };
    }
}
