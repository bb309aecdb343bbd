using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>ConsumerGroupDescribe, ShareGroupDescribe or StreamsGroupDescribe.</summary>
/// <param name="described">The list of groups in <paramref name="response"/>.</param>
/// <param name="failed">The entry for a group whose partition cannot answer.</param>
internal sealed class DescribeEpochGroupsCall<TResponse, TDescribed>(
    CoordinatorDrivers<GroupShard> drivers,
    int partitions,
    List<string> groupIds,
    TResponse response,
    List<TDescribed> described,
    Func<GroupShard, string, TDescribed> describe,
    Func<string, ErrorCode, TDescribed> failed,
    IReplyTo<TResponse> receiver)
    : GatheringCall<GroupShard, TResponse>(drivers, receiver, response)
{
    protected override IEnumerable<CoordinatorCall<GroupShard>> Parts()
    {
        foreach (string groupId in groupIds)
        {
            // A placeholder, so that the response has the order of the request.
            described.Add(failed(groupId, ErrorCode.None));
            yield return new DescribePart(this, GroupPartition.Of(groupId, partitions), groupId, described.Count - 1);
        }
    }

    private void Describe(GroupShard shard, int place) => described[place] = describe(shard, groupIds[place]);

    private void Fail(int place, ErrorCode error) => described[place] = failed(groupIds[place], error);

    private sealed class DescribePart(
        DescribeEpochGroupsCall<TResponse, TDescribed> whole, int partition, string groupId, int place)
        : Part(whole, partition)
    {
        public override ErrorCode Check() => groupId.Length == 0 ? ErrorCode.InvalidGroupId : ErrorCode.None;

        protected override CoordinatorResult ExecutePart(GroupShard shard, CoordinatorTime now, long committed)
        {
            // The described state may not be committed yet, so the response waits until it is.
            whole.Describe(shard, place);
            return CoordinatorResult.After(this);
        }

        protected override void Fill(ErrorCode error)
        {
            if (error != ErrorCode.None)
            {
                whole.Fail(place, error);
            }
        }
    }
}
