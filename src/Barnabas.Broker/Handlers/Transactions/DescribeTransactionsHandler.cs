using Barnabas.Coordination;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>DescribeTransactions (65): the state of transactional ids that this broker coordinates (KIP-664).</summary>
internal sealed class DescribeTransactionsHandler(TransactionCoordinator transactions)
    : MessageHandler<DescribeTransactionsRequest>
{
    public override ApiKey Api => ApiKey.DescribeTransactions;

    protected override AccessRule<DescribeTransactionsRequest> Requires => TransactionAdminAccess.DescribeTransactions;

    protected override bool IsLong(short version, DescribeTransactionsRequest message) => true;

    protected override void Handle(Request request, DescribeTransactionsRequest message)
    {
        RepeatedNames.Limit(message.TransactionalIds, static id => id);
        transactions.Describe(message, request);
    }
}
