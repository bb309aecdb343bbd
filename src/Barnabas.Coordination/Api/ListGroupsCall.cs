using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

internal sealed class ListGroupsCall(
    CoordinatorDrivers<GroupShard> drivers,
    int partitions,
    ListGroupsRequest request,
    IReplyTo<ListGroupsResponse> receiver)
    : GatheringCall<GroupShard, ListGroupsResponse>(drivers, receiver, new ListGroupsResponse())
{
    private ListGroupsRequest Request => request;

    // A part is a whole partition.
    protected override int WeightPerTurn => 1;

    protected override IEnumerable<CoordinatorCall<GroupShard>> Parts()
    {
        for (int i = 0; i < partitions; i++)
        {
            yield return new ListPart(this, i);
        }
    }

    protected override void Finish()
    {
        if (Response.ErrorCode != 0)
        {
            Response.Groups.Clear();
        }
    }

    private sealed class ListPart(ListGroupsCall whole, int partition) : Part(whole, partition)
    {
        protected override CoordinatorResult ExecutePart(GroupShard shard, CoordinatorTime now, long committed)
        {
            shard.Queries.List(whole.Request, whole.Response, committed);
            Complete(ErrorCode.None);
            return CoordinatorResult.Nothing;
        }

        // Each node lists only the partitions that it leads.
        protected override void Fill(ErrorCode error)
        {
            if (error is not (ErrorCode.None or ErrorCode.NotCoordinator))
            {
                whole.Response.ErrorCode = (short)error;
            }
        }
    }
}
