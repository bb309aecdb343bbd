using Barnabas.Coordination;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ListTransactions (66): the transactional ids that this broker coordinates (KIP-664), from version 1 on by duration
/// (KIP-994), from version 2 on by a pattern (KIP-1152).
/// </summary>
internal sealed class ListTransactionsHandler(TransactionCoordinator transactions)
    : MessageHandler<ListTransactionsRequest>
{
    public override ApiKey Api => ApiKey.ListTransactions;

    protected override AccessRule<ListTransactionsRequest> Requires => TransactionAdminAccess.ListTransactions;

    protected override bool IsLong(short version, ListTransactionsRequest message) => true;

    protected override void Handle(Request request, ListTransactionsRequest message) =>
        transactions.List(message, request);
}
