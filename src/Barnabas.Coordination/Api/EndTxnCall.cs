using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// EndTxn. Answered when the decision is committed; from then on it is final, and the markers follow.
/// </summary>
internal sealed class EndTxnCall(
    int partition, EndTxnRequest request, in RequestContext context, IReplyTo<EndTxnResponse> receiver)
    : TransactionCall<EndTxnResponse>(partition, request.TransactionalId, context, receiver)
{
    private const short FirstVersionWithProducerFenced = 2;
    private const short FirstVersionRaisingEpoch = 5;

    private TransactionCompletion? _completion;

    private bool RaisesEpoch => Context.ApiVersion >= FirstVersionRaisingEpoch;

    public override void Complete(ErrorCode error, CoordinatorTime now)
    {
        base.Complete(error, now);
        _completion?.Complete(error, now);
    }

    protected override TransactionStep Decide(TransactionShard shard, CoordinatorTime now) =>
        shard.Store.TryFind(TransactionalId, out TransactionMetadata? metadata)
            ? shard.Ends.End(
                metadata,
                new ProducerIdAndEpoch(request.ProducerId, request.ProducerEpoch),
                request.Committed,
                RaisesEpoch ? TransactionMetadata.FirstVersionRaisingEpoch : (short)0,
                now)
            : ErrorCode.InvalidProducerIdMapping;

    protected override CoordinatorResult Accept(
        TransactionShard shard, TransactionMetadata? next, CoordinatorTime now)
    {
        // Id and epoch of the producer after the transaction is complete.
        ProducerIdAndEpoch producer = ProducerIdAndEpoch.None;
        if (next is not null)
        {
            _completion = shard.Completions.Begin(next);
            producer = next.ProducerWhenComplete;
        }
        else if (shard.Store.TryFind(TransactionalId, out TransactionMetadata? complete))
        {
            producer = complete.Producer;
        }

        Response = new EndTxnResponse { ProducerId = -1, ProducerEpoch = -1 };
        if (RaisesEpoch)
        {
            Response.ProducerId = producer.ProducerId;
            Response.ProducerEpoch = producer.Epoch;
        }

        return shard.Write(next, this, now);
    }

    protected override EndTxnResponse Refusal(ErrorCode error) => new()
    {
        ErrorCode = (short)(error == ErrorCode.ProducerFenced && Context.ApiVersion < FirstVersionWithProducerFenced
            ? ErrorCode.InvalidProducerEpoch
            : error),
        ProducerId = -1,
        ProducerEpoch = -1,
    };
}
