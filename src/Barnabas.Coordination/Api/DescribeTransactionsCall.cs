using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

internal sealed class DescribeTransactionsCall(
    CoordinatorDrivers<TransactionShard> drivers,
    int partitions,
    DescribeTransactionsRequest request,
    IReplyTo<DescribeTransactionsResponse> receiver)
    : GatheringCall<TransactionShard, DescribeTransactionsResponse>(
        drivers, receiver, new DescribeTransactionsResponse())
{
    protected override IEnumerable<CoordinatorCall<TransactionShard>> Parts()
    {
        for (int i = 0; i < request.TransactionalIds.Count; i++)
        {
            // A placeholder, so that the response has the order of the request.
            Response.TransactionStates.Add(new() { TransactionalId = request.TransactionalIds[i] });
            yield return new DescribePart(this, GroupPartition.Of(request.TransactionalIds[i], partitions), i);
        }
    }

    private sealed class DescribePart(DescribeTransactionsCall whole, int partition, int place) : Part(whole, partition)
    {
        private string TransactionalId => whole.Response.TransactionStates[place].TransactionalId;

        public override ErrorCode Check() => TransactionalId.Length == 0 ? ErrorCode.InvalidRequest : ErrorCode.None;

        protected override CoordinatorResult ExecutePart(TransactionShard shard, CoordinatorTime now, long committed)
        {
            whole.Response.TransactionStates[place] = shard.Queries.Describe(TransactionalId, committed);
            Complete(ErrorCode.None);
            return CoordinatorResult.Nothing;
        }

        protected override void Fill(ErrorCode error)
        {
            if (error != ErrorCode.None)
            {
                whole.Response.TransactionStates[place].ErrorCode = (short)error;
            }
        }
    }
}
