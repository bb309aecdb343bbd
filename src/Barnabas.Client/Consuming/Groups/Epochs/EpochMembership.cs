using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// The common state machine for members of groups with assignment on the coordinator: consumer groups (KIP-848) and
/// streams groups (KIP-1071). A pure core, guarded by the consumer's lock.
/// </summary>
internal abstract class EpochMembership<TRequest, TResponse>(ConsumerOptions options, string memberId)
    : ICommittingMember
    where TRequest : IApiMessage
{
    protected const int JoiningEpoch = 0;
    protected const int LeavingEpoch = -1;

    private const int LeavingTemporarilyEpoch = -2;

    /// <summary>
    /// How often in a row a heartbeat may fail because of an error inside the coordinator, which often passes.
    /// </summary>
    private const int ServerErrorsMax = 5;

    private int _serverErrors;
    private KafkaException? _refusal;

    /// <summary>The API key of the heartbeat request.</summary>
    public abstract ApiKey Api { get; }

    public MembershipStage Stage { get; private set; } = MembershipStage.NotJoined;

    public string MemberId => Identity.MemberId;

    /// <inheritdoc/>
    public GroupIdentity Identity { get; private set; } = new(memberId, -1);

    /// <summary>Always false: the coordinator answers heartbeats at once.</summary>
    public bool IsRejoining => false;

    public KafkaException? Failure { get; private set; }

    /// <summary>
    /// True if this member was removed from the group and others may own its partitions. It rejoins only after the
    /// application has released them, so that its late commits are not accepted as those of the new member.
    /// </summary>
    public bool LostMembership { get; private set; }

    public TimeSpan Interval { get; private set; } = options.HeartbeatInterval;

    /// <summary>True if no heartbeats are to be sent until the application polls.</summary>
    public bool HeartbeatsSuspended => LostMembership || Stage is MembershipStage.Left or MembershipStage.Failed;

    /// <summary>True if the member has what it needs to join the group.</summary>
    public abstract bool CanJoin { get; }

    /// <summary>True if the next heartbeat should be sent before the interval has elapsed.</summary>
    public abstract bool IsUrgent { get; }

    /// <summary>True if the next poll must apply a change.</summary>
    public abstract bool HasChanges { get; }

    protected ConsumerOptions Options => options;

    /// <summary>
    /// True if the coordinator may not know this member's state, so that the next heartbeat must contain all fields.
    /// </summary>
    protected bool SendsAllFields { get; set; } = true;

    /// <summary>The epoch for leaving: a static member leaves temporarily and keeps its assignment (KIP-345).</summary>
    protected int LeaveEpoch => options.GroupInstanceId is null ? LeavingEpoch : LeavingTemporarilyEpoch;

    /// <summary>Call on each poll, with the current subscription; lets a member rejoin that left.</summary>
    public virtual void Polled(IReadOnlyCollection<string> topics)
    {
        if (Stage == MembershipStage.Left)
        {
            Stage = MembershipStage.NotJoined;
        }
    }

    /// <param name="now">The current time.</param>
    /// <param name="version">The version in which the request will be sent.</param>
    public abstract TRequest HeartbeatRequest(MonotonicTime now, short version);

    public abstract TRequest LeaveRequest();

    public abstract GroupReaction OnResponse(TResponse response);

    /// <summary>Call when a heartbeat got no response: the coordinator may or may not have processed it.</summary>
    public virtual void OnNoResponse() => SendsAllFields = true;

    /// <summary>
    /// Call after the application was notified that its partitions are lost. The member can then rejoin.
    /// </summary>
    public void PartitionsReleased()
    {
        LostMembership = false;
        ClearAssignment();
    }

    /// <summary>
    /// Returns a non-fatal error that the next poll must throw, once; otherwise null.
    /// </summary>
    public KafkaException? TakeRefusal()
    {
        KafkaException? refusal = _refusal;
        _refusal = null;
        return refusal;
    }

    /// <summary>
    /// Call after the member left because <see cref="ConsumerOptions.PollIntervalMax"/> was exceeded.
    /// </summary>
    public void LeftForMissingPolls()
    {
        Stage = MembershipStage.Left;
        SetMembershipLost();
    }

    public GroupReaction OnCommitResponse(ErrorCode error, int generation)
    {
        // The member epoch increased while the commit was in flight: retry with the new one.
        if (error == ErrorCode.StaleMemberEpoch)
        {
            return GroupReaction.Retry;
        }

        return error is ErrorCode.UnknownMemberId or ErrorCode.FencedMemberEpoch && generation == Identity.Generation
            ? OnError(error, null)
            : GroupRules.On(ApiKey.OffsetCommit, error);
    }

    /// <summary>Processes an error response to a heartbeat.</summary>
    public GroupReaction OnError(ErrorCode error, string? message)
    {
        switch (error)
        {
            case ErrorCode.CoordinatorLoadInProgress:
                SendsAllFields = true;
                return GroupReaction.Retry;

            case ErrorCode.UnknownServerError when ++_serverErrors < ServerErrorsMax:
                SendsAllFields = true;
                return GroupReaction.Retry;

            case ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable:
                SendsAllFields = true;
                return GroupReaction.FindCoordinator;

            case ErrorCode.TopicAuthorizationFailed:
            case var _ when ConnectionFailures.IsRefusedLogin(error):
                // The member recovers when it is authorized, or has its new credentials.
                SendsAllFields = true;
                _refusal = new KafkaException(error, DescribeError(error, message ?? $"{error}"));
                return GroupReaction.Retry;

            case ErrorCode.UnknownMemberId or ErrorCode.FencedMemberEpoch:
                Stage = MembershipStage.NotJoined;
                SetMembershipLost();
                return GroupReaction.RejoinAsNew;

            default:
                Stage = MembershipStage.Failed;
                Failure = new KafkaException(error, DescribeError(error, message ?? $"{error}"), isFatal: true);
                return GroupReaction.Fail;
        }
    }

    protected virtual string DescribeError(ErrorCode error, string message) =>
        $"group {options.GroupId} rejected this member: {message}";

    /// <summary>Clears the current and the target assignment.</summary>
    protected abstract void ClearAssignment();

    /// <summary>
    /// Processes a successful heartbeat. Returns false if the member has left or failed in the meantime.
    /// </summary>
    protected bool Accepted(int epoch, int intervalMs)
    {
        if (Stage is MembershipStage.Left or MembershipStage.Failed)
        {
            return false;
        }

        _serverErrors = 0;
        Stage = MembershipStage.Member;
        Identity = Identity with { Generation = epoch };
        Interval = TimeSpan.FromMilliseconds(Math.Max(1, intervalMs));
        return true;
    }

    private void SetMembershipLost()
    {
        LostMembership = true;
        SendsAllFields = true;
        ClearAssignment();
    }
}
