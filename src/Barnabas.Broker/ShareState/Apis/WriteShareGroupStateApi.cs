using Barnabas.Coordination;
using Barnabas.Protocol;

using static Barnabas.Protocol.WriteShareGroupStateRequest;
using static Barnabas.Protocol.WriteShareGroupStateResponse;

namespace Barnabas.Broker;

/// <summary>WriteShareGroupState (85). Version 1 has the count of KIP-1226.</summary>
internal sealed class WriteShareGroupStateApi : ShareStateMapping<
    WriteShareGroupStateRequest, WriteStateData, PartitionData,
    WriteShareGroupStateResponse, WriteStateResult, PartitionResult>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.Write;

    protected override PartitionData WriteArguments(ShareStateUpdate arguments) => new()
    {
        StateEpoch = arguments.StateEpoch,
        LeaderEpoch = arguments.LeaderEpoch,
        StartOffset = arguments.StartOffset,
        DeliveryCompleteCount = arguments.DeliveryCompleteCount,
        StateBatches =
        [
            .. arguments.Batches.Select(static batch => new StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = (sbyte)batch.State,
                DeliveryCount = batch.DeliveryCount,
            }),
        ],
    };

    protected override ShareStateUpdate ReadArguments(PartitionData data) => new(
        data.StateEpoch,
        data.LeaderEpoch,
        data.StartOffset,
        data.DeliveryCompleteCount,
        [
            .. data.StateBatches.Select(static batch => new ShareStateBatch(
                batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount)),
        ]);
}
