using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// The state machine of a share group member: builds heartbeat requests and applies the responses. A pure core, guarded
/// by its driver's lock. Members share partitions, so a new assignment takes effect immediately.
/// </summary>
internal sealed class ShareMembership(string groupId, string? rack, string memberId)
{
    private const int JoiningEpoch = 0;
    private const int LeavingEpoch = -1;

    private List<string> _topics = [];
    private bool _sendTopics;
    private KafkaException? _refusal;

    public string MemberId { get; } = memberId;

    /// <summary>The member epoch; 0 outside the group.</summary>
    public int Epoch { get; private set; }

    public IReadOnlyList<TopicIdPartition> Assignment { get; private set; } = [];

    public TimeSpan Interval { get; private set; } = TimeSpan.FromSeconds(5);

    /// <summary>The fatal error with which the coordinator rejected this member; null for none.</summary>
    public KafkaException? Failure { get; private set; }

    public void Subscribe(IEnumerable<string> topics)
    {
        _topics = [.. topics.Order(StringComparer.Ordinal)];
        _sendTopics = true;
    }

    public ShareGroupHeartbeatRequest Heartbeat()
    {
        bool all = _sendTopics || Epoch == JoiningEpoch;
        _sendTopics = false;
        return new ShareGroupHeartbeatRequest
        {
            GroupId = groupId,
            MemberId = MemberId,
            MemberEpoch = Epoch,
            RackId = Epoch == JoiningEpoch ? rack : null,
            SubscribedTopicNames = all ? [.. _topics] : null,
        };
    }

    /// <summary>Gives up the assignment; the next heartbeat joins again. False outside the group.</summary>
    public bool TryLeave()
    {
        bool wasMember = Epoch != JoiningEpoch;
        Epoch = JoiningEpoch;
        Assignment = [];
        return wasMember;
    }

    public ShareGroupHeartbeatRequest LeaveRequest() =>
        new() { GroupId = groupId, MemberId = MemberId, MemberEpoch = LeavingEpoch };

    /// <summary>
    /// Returns a non-fatal error that the next poll must throw, once; otherwise null.
    /// </summary>
    public KafkaException? TakeRefusal()
    {
        KafkaException? refusal = _refusal;
        _refusal = null;
        return refusal;
    }

    /// <summary>Call when a heartbeat got no response: the next one repeats the subscription.</summary>
    public void OnNoResponse() => _sendTopics = true;

    public GroupReaction OnResponse(ShareGroupHeartbeatResponse response)
    {
        ErrorCode error = (ErrorCode)response.ErrorCode;
        if (error == ErrorCode.TopicAuthorizationFailed || ConnectionFailures.IsRefusedLogin(error))
        {
            // The member recovers when it is authorized, or has its new credentials.
            OnNoResponse();
            _refusal = Rejected(response, isFatal: false);
            return GroupReaction.Retry;
        }

        GroupReaction reaction = GroupRules.On(ApiKey.ShareGroupHeartbeat, error);
        switch (reaction)
        {
            case GroupReaction.Proceed:
                Epoch = response.MemberEpoch;
                Interval = TimeSpan.FromMilliseconds(Math.Max(1, response.HeartbeatIntervalMs));
                Assignment = response.Assignment is { } assignment
                    ? [.. assignment.TopicPartitions.SelectMany(static topic =>
                        topic.Partitions.Select(partition => new TopicIdPartition(topic.TopicId, partition)))]
                    : Assignment;
                break;

            case GroupReaction.RejoinAsNew:
                Epoch = JoiningEpoch;
                Assignment = [];
                break;

            case GroupReaction.Fail:
                Failure = Rejected(response, isFatal: true);
                break;

            default:
                OnNoResponse();
                break;
        }

        return reaction;
    }

    private KafkaException Rejected(ShareGroupHeartbeatResponse response, bool isFatal) => new(
        (ErrorCode)response.ErrorCode,
        $"share group {groupId} rejected this member: {response.ErrorMessage ?? $"{(ErrorCode)response.ErrorCode}"}",
        isFatal);
}
