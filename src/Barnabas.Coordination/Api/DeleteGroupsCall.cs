using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

internal sealed class DeleteGroupsCall(
    CoordinatorDrivers<GroupShard> drivers,
    int partitions,
    DeleteGroupsRequest request,
    IShareStatePersister persister,
    IReplyTo<DeleteGroupsResponse> receiver)
    : GatheringCall<GroupShard, DeleteGroupsResponse>(drivers, receiver, new DeleteGroupsResponse())
{
    protected override IEnumerable<CoordinatorCall<GroupShard>> Parts()
    {
        // A group that is named twice is deleted once.
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (string groupId in request.GroupsNames)
        {
            if (seen.Add(groupId))
            {
                var result = new DeleteGroupsResponse.DeletableGroupResult { GroupId = groupId };
                Response.Results.Add(result);
                yield return new DeletePart(this, GroupPartition.Of(groupId, partitions), persister, result);
            }
        }
    }

    private sealed class DeletePart(
        DeleteGroupsCall whole,
        int partition,
        IShareStatePersister persister,
        DeleteGroupsResponse.DeletableGroupResult result)
        : Part(whole, partition)
    {
        protected override CoordinatorResult ExecutePart(GroupShard shard, CoordinatorTime now, long committed)
        {
            var records = new List<CoordinatorRecord>();
            if (!shard.Groups.TryFind(result.GroupId, out ShareGroup? group))
            {
                Delete(shard, records);
            }
            else if (shard.Kinds.Shares.Offsets.DeleteAll(group, records, out ShareStateChange? change) is { } refusal)
            {
                result.ErrorCode = (short)refusal.Error;
            }
            else
            {
                // The group is deleted last, so that a failed deletion of its state can be repeated.
                var call = new ShareStateChangeCall(Driver!, Partition, persister, change!, Ended)
                {
                    Then = Delete,
                };
                return CoordinatorResult.Write(records, call);

                void Ended(ErrorCode error) => Complete(change!.Failure?.Error ?? error);
            }

            // The tombstones of very many offsets need several batches; the last one contains that of the group.
            return CoordinatorResult.WriteInParts(records, this);
        }

        protected override void Fill(ErrorCode error)
        {
            if (error != ErrorCode.None)
            {
                result.ErrorCode = (short)error;
            }
        }

        private void Delete(GroupShard shard, List<CoordinatorRecord> records) =>
            result.ErrorCode = (short)shard.Queries.Delete(result.GroupId, records);
    }
}
