using Barnabas.Coordination;
using Barnabas.Protocol;

using static Barnabas.Protocol.ReadShareGroupStateRequest;
using static Barnabas.Protocol.ReadShareGroupStateResponse;

namespace Barnabas.Broker;

/// <summary>ReadShareGroupState (84). Sent by the leader of a partition.</summary>
internal sealed class ReadShareGroupStateApi : ShareStateMapping<
    ReadShareGroupStateRequest, ReadStateData, PartitionData,
    ReadShareGroupStateResponse, ReadStateResult, PartitionResult>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.Read;

    protected override PartitionData WriteArguments(ShareStateUpdate arguments) => new()
    {
        LeaderEpoch = arguments.LeaderEpoch,
        LogEpochs =
        [
            .. (arguments.History?.Epochs ?? []).Select(static epoch =>
                new ReadShareGroupStateRequest.LogEpoch { Epoch = epoch.Epoch, StartOffset = epoch.StartOffset }),
        ],
    };

    protected override ShareStateUpdate ReadArguments(PartitionData data) => ShareStateUpdate.None with
    {
        LeaderEpoch = data.LeaderEpoch,
        History = LogHistory.Of(
            data.LogEpochs.Select(static epoch => new Coordination.LogEpoch(epoch.Epoch, epoch.StartOffset))),
    };

    protected override PartitionResult WriteResult(ShareStateResult result) => new()
    {
        StateEpoch = result.StateEpoch,
        StartOffset = result.StartOffset,
        TruncatedAt = result.TruncatedAt,
        StateBatches =
        [
            .. result.Batches.Select(static batch => new StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = (sbyte)batch.State,
                DeliveryCount = batch.DeliveryCount,
            }),
        ],
    };

    protected override ShareStateResult ReadResult(PartitionResult result, ShareStateResult outcome) => outcome with
    {
        StateEpoch = result.StateEpoch,
        StartOffset = result.StartOffset,
        TruncatedAt = result.TruncatedAt,
        Batches =
        [
            .. result.StateBatches.Select(static batch => new ShareStateBatch(
                batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount)),
        ],
    };
}
