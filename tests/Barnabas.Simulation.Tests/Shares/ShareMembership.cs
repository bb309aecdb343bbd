using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>The heartbeats of a member of the share group, and the partitions that it is assigned.</summary>
/// <param name="topics">The names of the subscribed topics, by id.</param>
internal sealed class ShareMembership(
    ClusterClient client, Dictionary<Uuid, string> topics, SimulatedRandom random, Findings findings)
{
    private int _epoch;
    private bool _hasMissedResponse;

    public string Id { get; private set; } = Uuid.Random(random).ToString();

    public List<TopicIdPartition> Assigned { get; private set; } = [];

    public TopicPartition NameOf(TopicIdPartition id) => new(topics[id.TopicId], id.Partition);

    /// <summary>The process ends without leaving the group, and a new one starts.</summary>
    public void Replace() => (Id, _epoch, Assigned) = (Uuid.Random(random).ToString(), 0, []);

    public void Work()
    {
        if (client.Coordinator(CoordinatorType.Group, ShareUsers.Group) is not { } coordinator)
        {
            client.Later(20, 100, Work);
            return;
        }

        ShareGroupHeartbeatRequest request = new()
        {
            GroupId = ShareUsers.Group,
            MemberId = Id,
            MemberEpoch = _epoch,
            SubscribedTopicNames = _epoch == 0 || _hasMissedResponse ? [.. topics.Values] : null,
        };
        client.Ask<ShareGroupHeartbeatResponse>(coordinator, request, 1, response =>
        {
            if (request.MemberId == Id)
            {
                Take(response);
            }

            client.Later(200, 600, Work);
        });
    }

    private void Take(ShareGroupHeartbeatResponse? response)
    {
        ErrorCode error = (ErrorCode?)response?.ErrorCode ?? ErrorCode.NetworkException;
        _hasMissedResponse = error != ErrorCode.None;
        if (error == ErrorCode.None)
        {
            _epoch = response!.MemberEpoch;
            Assigned = response.Assignment?.TopicPartitions
                .SelectMany(static partitions =>
                    partitions.Partitions.Select(number => new TopicIdPartition(partitions.TopicId, number)))
                .ToList() ?? Assigned;
        }
        else if (error is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId or ErrorCode.GroupIdNotFound)
        {
            (_epoch, Assigned) = (0, []);
        }
        else
        {
            findings.Require(error.IsRetriable(), $"share member {Id} is told {error}");
            client.Forget();
        }
    }
}
