using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

internal sealed class DescribeGroupsCall(
    CoordinatorDrivers<GroupShard> drivers,
    int partitions,
    DescribeGroupsRequest request,
    RequestContext context,
    IReplyTo<DescribeGroupsResponse> receiver)
    : GatheringCall<GroupShard, DescribeGroupsResponse>(drivers, receiver, new DescribeGroupsResponse())
{
    protected override IEnumerable<CoordinatorCall<GroupShard>> Parts()
    {
        for (int i = 0; i < request.Groups.Count; i++)
        {
            // A placeholder, so that the response has the order of the request.
            Response.Groups.Add(new DescribeGroupsResponse.DescribedGroup { GroupId = request.Groups[i] });
            yield return new DescribePart(
                this, GroupPartition.Of(request.Groups[i], partitions), i, context.ApiVersion);
        }
    }

    private sealed class DescribePart(DescribeGroupsCall whole, int partition, int place, short apiVersion)
        : Part(whole, partition)
    {
        protected override CoordinatorResult ExecutePart(GroupShard shard, CoordinatorTime now, long committed)
        {
            string groupId = whole.Response.Groups[place].GroupId;
            whole.Response.Groups[place] = shard.Queries.Describe(groupId, apiVersion, committed);
            Complete(ErrorCode.None);
            return CoordinatorResult.Nothing;
        }

        protected override void Fill(ErrorCode error)
        {
            if (error != ErrorCode.None)
            {
                whole.Response.Groups[place].ErrorCode = (short)error;
            }
        }
    }
}
