using Barnabas.Coordination;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// AddPartitionsToTxn (24): adds partitions to a transaction before its first records are appended to them (KIP-98).
/// From version 4 on it is sent by brokers, for several transactions at once, and can also just verify that partitions
/// were added (KIP-890).
/// </summary>
internal sealed class AddPartitionsToTxnHandler(TransactionCoordinator transactions)
    : MessageHandler<AddPartitionsToTxnRequest>
{
    public override ApiKey Api => ApiKey.AddPartitionsToTxn;

    protected override AccessRule<AddPartitionsToTxnRequest> Requires => TransactionAccess.AddPartitionsToTxn;

    protected override void Handle(Request request, AddPartitionsToTxnRequest message) =>
        transactions.AddPartitions(message, GroupContext.Of(request), request);
}
