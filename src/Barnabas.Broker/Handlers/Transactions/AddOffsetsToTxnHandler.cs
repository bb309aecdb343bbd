using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>AddOffsetsToTxn (25): adds the offsets of a group to a transaction (KIP-98).</summary>
internal sealed class AddOffsetsToTxnHandler(TransactionCoordinator transactions, GroupCoordinator groups)
    : MessageHandler<AddOffsetsToTxnRequest>
{
    public override ApiKey Api => ApiKey.AddOffsetsToTxn;

    protected override AccessRule<AddOffsetsToTxnRequest> Requires => TransactionAccess.AddOffsetsToTxn;

    protected override void Handle(Request request, AddOffsetsToTxnRequest message) => transactions.AddOffsets(
        message,
        new TopicPartition(InternalTopics.ConsumerOffsets, groups.PartitionFor(message.GroupId)),
        GroupContext.Of(request),
        request);
}
