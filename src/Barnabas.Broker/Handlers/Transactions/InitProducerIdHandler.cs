using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// InitProducerId (22): assigns a producer id. With a transactional id it also increments the epoch, which fences the
/// previous producer (KIP-98). From version 3 a producer can continue after an error (KIP-360).
/// </summary>
/// <param name="servesUnstable">
/// Serve version 6, for two-phase commits (KIP-939), which is still in development.
/// </param>
internal sealed class InitProducerIdHandler(
    ProducerIds producerIds, TransactionCoordinator transactions, bool servesUnstable)
    : MessageHandler<InitProducerIdRequest>
{
    public override ApiKey Api => ApiKey.InitProducerId;

    protected override AccessRule<InitProducerIdRequest> Requires => TransactionAccess.InitProducerId;

    public override short HighestVersion =>
        servesUnstable ? ApiKeys.Get(Api).HighestVersion : base.HighestVersion;

    protected override void Handle(Request request, InitProducerIdRequest message)
    {
        // A producer that continues sends both its id and its epoch.
        if (message.ProducerId == -1 != (message.ProducerEpoch == -1))
        {
            request.Reply(new InitProducerIdResponse
            {
                ErrorCode = (short)ErrorCode.InvalidRequest,
                ProducerId = -1,
                ProducerEpoch = -1,
            });
        }
        else if (message.TransactionalId is null)
        {
            producerIds.Assign(request);
        }
        else
        {
            transactions.InitProducerId(message, GroupContext.Of(request), request);
        }
    }
}
