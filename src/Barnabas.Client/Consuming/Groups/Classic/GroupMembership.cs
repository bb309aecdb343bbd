using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// The state machine of a classic group member. A pure core: applies responses and returns how to react.
/// </summary>
/// <remarks>
/// <code>
/// Unjoined → Joining                 the driver sends JoinGroup
/// Joining  → Syncing | Unjoined      a generation, or an error
/// Syncing  → Stable  | Unjoined      an assignment, or an error
/// Stable   → Unjoined                a response reports a rebalance, or the member leaves
/// any      → Failed                  a fatal error
/// </code>
/// A refusal, such as a missing authorization, is no fatal error: the next poll reports it, and the member goes on.
/// </remarks>
internal sealed class GroupMembership : ICommittingMember
{
    private KafkaException? _refusal;

    public MemberState State { get; private set; } = MemberState.Unjoined;

    /// <summary>Empty until the coordinator assigns one.</summary>
    public string MemberId { get; private set; } = "";

    /// <summary>-1 while joining and if not a member.</summary>
    public int Generation { get; private set; } = -1;

    /// <inheritdoc/>
    public GroupIdentity Identity { get; private set; } = new("", -1);

    /// <inheritdoc/>
    public bool IsRejoining => Identity.Generation >= 0 && State is MemberState.Unjoined or MemberState.Joining;

    /// <summary>The name of the assignor that the coordinator selected.</summary>
    public string? Protocol { get; private set; }

    /// <summary>
    /// True if the coordinator has removed this member, so that others may own its partitions already, until the
    /// application has released them.
    /// </summary>
    public bool LostMembership { get; private set; }

    public KafkaException? Failure { get; private set; }

    public void OnJoinSent()
    {
        Invariant.That(State == MemberState.Unjoined);
        State = MemberState.Joining;
        Generation = -1;
    }

    /// <summary>Call after the application was notified that its partitions are lost.</summary>
    public void PartitionsReleased() => LostMembership = false;

    public GroupReaction OnJoinResponse(ErrorCode error, string memberId, int generation, string? protocol)
    {
        if (State != MemberState.Joining)
        {
            // The member left or was removed while the request was in flight.
            return GroupReaction.Rejoin;
        }

        if (error is ErrorCode.None or ErrorCode.MemberIdRequired)
        {
            MemberId = memberId;
        }

        if (error == ErrorCode.None)
        {
            Generation = generation;
            Identity = new GroupIdentity(memberId, generation);
            Protocol = protocol;
            State = MemberState.Syncing;
            return GroupReaction.Proceed;
        }

        return Apply(ApiKey.JoinGroup, error);
    }

    /// <summary>Call when JoinGroup could not be sent or got no response.</summary>
    /// <param name="error">The reason.</param>
    /// <param name="message">The error message for the application; null for a generic one.</param>
    public GroupReaction OnJoinError(ErrorCode error, string? message = null)
    {
        if (State is MemberState.Joining or MemberState.Unjoined)
        {
            return Apply(ApiKey.JoinGroup, error, message);
        }

        return GroupReaction.Rejoin;
    }

    public GroupReaction OnSyncResponse(ErrorCode error, string? message = null)
    {
        if (State != MemberState.Syncing)
        {
            return GroupReaction.Rejoin;
        }

        if (error == ErrorCode.None)
        {
            State = MemberState.Stable;
            return GroupReaction.Proceed;
        }

        return Apply(ApiKey.SyncGroup, error, message);
    }

    /// <param name="generation">
    /// The generation in the request; the response to one with an older generation is ignored.
    /// </param>
    public GroupReaction OnHeartbeatResponse(ErrorCode error, int generation) =>
        generation != Generation || State is not (MemberState.Stable or MemberState.Unjoined)
            ? GroupReaction.Proceed
            : Apply(ApiKey.Heartbeat, error);

    /// <param name="generation">
    /// The generation in the request. While the member joins the next one, the response does not change the state: the
    /// coordinator rejects commits between JoinGroup and SyncGroup.
    /// </param>
    public GroupReaction OnCommitResponse(ErrorCode error, int generation) =>
        generation != Generation || State == MemberState.Syncing
            ? GroupRules.On(ApiKey.OffsetCommit, error)
            : Apply(ApiKey.OffsetCommit, error);

    /// <summary>Starts a rebalance, for example after a change of the subscription.</summary>
    public void RequestRejoin()
    {
        if (State != MemberState.Failed)
        {
            State = MemberState.Unjoined;
        }
    }

    /// <summary>
    /// Call when the member has left the group, or must leave it because <see cref="ConsumerOptions.PollIntervalMax"/>
    /// was exceeded.
    /// </summary>
    public void OnLeft()
    {
        MemberId = "";
        Generation = -1;
        if (State != MemberState.Failed)
        {
            State = MemberState.Unjoined;
            LostMembership = true;
        }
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

    private GroupReaction Apply(ApiKey request, ErrorCode error, string? message = null)
    {
        message ??= $"the coordinator rejected {request}: {error}";
        GroupReaction reaction = GroupRules.On(request, error);
        switch (reaction)
        {
            case GroupReaction.Rejoin:
                State = MemberState.Unjoined;
                break;
            case GroupReaction.RejoinAsNew:
                LostMembership = true;
                MemberId = "";
                Generation = -1;
                State = MemberState.Unjoined;
                break;
            case GroupReaction.Retry
                or GroupReaction.FindCoordinator when State is MemberState.Joining or MemberState.Syncing:
                // JoinGroup and SyncGroup cannot be resumed; start again with JoinGroup.
                State = MemberState.Unjoined;
                break;
            case GroupReaction.Fail when request != ApiKey.OffsetCommit && GroupRules.IsRefusal(error):
                // A member whose heartbeat is refused is still one, until its session expires.
                State = request == ApiKey.Heartbeat ? State : MemberState.Unjoined;
                _refusal = new KafkaException(error, message);
                break;
            case GroupReaction.Fail when request != ApiKey.OffsetCommit || error == ErrorCode.FencedInstanceId:
                State = MemberState.Failed;
                Failure = new KafkaException(error, message, isFatal: true);
                break;
            default:
                break;
        }

        return reaction;
    }
}
