namespace Barnabas.Coordination;

/// <summary>The deadlines of the members of one kind of group. A member that misses one is removed.</summary>
/// <param name="remove">Gets the id of the member and the reason.</param>
internal sealed class MemberSessions<TGroup>(
    GroupShardContext context,
    Func<string, EpochGroupConfig> configOf,
    Func<TGroup, string, string, CoordinatorTime, CoordinatorResult> remove)
    where TGroup : EpochGroup
{
    private const int RetryMs = 1_000;

    private readonly CoordinatorTimers _timers = context.Shard.Timers;
    private readonly Dictionary<(string Group, string Member), Deadline?[]> _deadlines = [];

    /// <summary>Restarts the session timeout.</summary>
    public void Renew(TGroup group, EpochMember member, CoordinatorTime now) => Arm(
        group,
        member,
        MemberTimerKind.Session,
        member.ClassicSessionTimeoutMs ?? configOf(group.Id).SessionTimeoutMs,
        now);

    /// <summary>Gives the member its rebalance timeout, beginning now.</summary>
    public void Await(TGroup group, EpochMember member, MemberTimerKind kind, CoordinatorTime now) =>
        Arm(group, member, kind, member.RebalanceTimeoutMs, now);

    /// <summary>Like <see cref="Await"/>, but does not extend a current deadline.</summary>
    public void AwaitOnce(TGroup group, EpochMember member, MemberTimerKind kind, CoordinatorTime now)
    {
        if (Find(group.Id, member.Id, kind) is not { IsArmed: true })
        {
            Await(group, member, kind, now);
        }
    }

    /// <summary>
    /// Starts or ends the deadline for giving up partitions. Members with the classic protocol must rejoin instead,
    /// which has its own deadline.
    /// </summary>
    public void AwaitRevocation(TGroup group, EpochMember member, CoordinatorTime now)
    {
        if (member.State == MemberState.UnrevokedPartitions && !member.IsClassic)
        {
            Await(group, member, MemberTimerKind.Revocation, now);
        }
        else
        {
            End(group, member, MemberTimerKind.Revocation);
        }
    }

    /// <summary>The member has done what was required.</summary>
    public void End(TGroup group, EpochMember member, MemberTimerKind kind)
    {
        if (Find(group.Id, member.Id, kind) is { } deadline)
        {
            _timers.Disarm(deadline);
        }
    }

    /// <summary>The member was removed.</summary>
    public void Forget(string groupId, string memberId)
    {
        if (_deadlines.Remove((groupId, memberId), out Deadline?[]? deadlines))
        {
            Disarm(deadlines);
        }
    }

    /// <summary>The shard is being unloaded.</summary>
    public void ForgetAll()
    {
        foreach (Deadline?[] deadlines in _deadlines.Values)
        {
            Disarm(deadlines);
        }

        _deadlines.Clear();
    }

    /// <summary>Starts the deadlines of a loaded group.</summary>
    public void Resume(TGroup group, CoordinatorTime now)
    {
        foreach (EpochMember member in group.AllMembers)
        {
            Renew(group, member, now);
            AwaitRevocation(group, member, now);
        }
    }

    private CoordinatorResult Expire(Deadline deadline, CoordinatorTime now)
    {
        if (!context.Groups.TryFind(deadline.GroupId, out TGroup? group)
            || group.FindMember(deadline.MemberId) is not { } member)
        {
            // The records with which it joined could not be written.
            Forget(deadline.GroupId, deadline.MemberId);
            return CoordinatorResult.Nothing;
        }

        if (deadline.Kind == MemberTimerKind.Revocation && member.Epoch != deadline.Epoch)
        {
            return CoordinatorResult.Nothing;
        }

        if (context.Groups.IsReserved(group))
        {
            _timers.Arm(deadline, now, configOf(group.Id).SessionTimeoutMs);
            return CoordinatorResult.Nothing;
        }

        string failed = deadline.Kind switch
        {
            MemberTimerKind.Session => "sent no heartbeat",
            MemberTimerKind.Revocation => "did not give up its partitions",
            MemberTimerKind.Join => "did not join again",
            _ => "did not fetch its assignment",
        };
        // Repeated until the member is gone, because the records may not be written at the first attempt.
        _timers.Arm(deadline, now, RetryMs);
        if (deadline.Kind == MemberTimerKind.Session)
        {
            context.Counters.CountExpiredSession();
        }

        return remove(group, member.Id, $"member {member.Id} {failed} in time", now);
    }

    private void Arm(TGroup group, EpochMember member, MemberTimerKind kind, int delayMs, CoordinatorTime now)
    {
        if (!_deadlines.TryGetValue((group.Id, member.Id), out Deadline?[]? deadlines))
        {
            deadlines = new Deadline?[Enum.GetValues<MemberTimerKind>().Length];
            _deadlines.Add((group.Id, member.Id), deadlines);
        }

        Deadline deadline = deadlines[(int)kind] ??= new Deadline(this, kind, group.Id, member.Id);
        deadline.Epoch = member.Epoch;
        _timers.Arm(deadline, now, delayMs);
    }

    private Deadline? Find(string groupId, string memberId, MemberTimerKind kind) =>
        _deadlines.GetValueOrDefault((groupId, memberId))?[(int)kind];

    private void Disarm(Deadline?[] deadlines)
    {
        foreach (Deadline? deadline in deadlines)
        {
            if (deadline is not null)
            {
                _timers.Disarm(deadline);
            }
        }
    }

    private sealed class Deadline(MemberSessions<TGroup> owner, MemberTimerKind kind, string groupId, string memberId)
        : CoordinatorTimer
    {
        public MemberTimerKind Kind { get; } = kind;

        public string GroupId { get; } = groupId;

        public string MemberId { get; } = memberId;

        /// <summary>The epoch of the member when the deadline was set.</summary>
        public int Epoch { get; set; }

        public override CoordinatorResult Expire(CoordinatorTime now) => owner.Expire(this, now);
    }
}
