using Barnabas.Coordination;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// EndTxn (26): commits or aborts a transaction (KIP-98). From version 5 on the response contains the producer's next
/// epoch (KIP-890).
/// </summary>
internal sealed class EndTxnHandler(TransactionCoordinator transactions) : MessageHandler<EndTxnRequest>
{
    public override ApiKey Api => ApiKey.EndTxn;

    protected override AccessRule<EndTxnRequest> Requires => TransactionAccess.EndTxn;

    protected override void Handle(Request request, EndTxnRequest message) =>
        transactions.End(message, GroupContext.Of(request), request);
}
