using Barnabas.Coordination;
using Barnabas.Protocol;

using static Barnabas.Protocol.ReadShareGroupStateSummaryRequest;
using static Barnabas.Protocol.ReadShareGroupStateSummaryResponse;

namespace Barnabas.Broker;

/// <summary>ReadShareGroupStateSummary (87). Version 1 has the count of KIP-1226.</summary>
internal sealed class ReadShareGroupStateSummaryApi : ShareStateMapping<
    ReadShareGroupStateSummaryRequest, ReadStateSummaryData, PartitionData,
    ReadShareGroupStateSummaryResponse, ReadStateSummaryResult, PartitionResult>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.ReadSummary;

    protected override PartitionData WriteArguments(ShareStateUpdate arguments) =>
        new() { LeaderEpoch = arguments.LeaderEpoch };

    protected override PartitionResult WriteResult(ShareStateResult result) => new()
    {
        StateEpoch = result.StateEpoch,
        LeaderEpoch = result.LeaderEpoch,
        StartOffset = result.StartOffset,
        DeliveryCompleteCount = result.DeliveryCompleteCount,
        LogEpochs =
        [
            .. (result.History?.Epochs ?? []).Select(static epoch => new ReadShareGroupStateSummaryResponse.LogEpoch
            {
                Epoch = epoch.Epoch,
                StartOffset = epoch.StartOffset,
            }),
        ],
        CompleteBatches =
        [
            .. result.Batches.Select(static batch =>
                new CompleteBatch { FirstOffset = batch.FirstOffset, LastOffset = batch.LastOffset }),
        ],
    };

    protected override ShareStateResult ReadResult(PartitionResult result, ShareStateResult outcome) => outcome with
    {
        StateEpoch = result.StateEpoch,
        LeaderEpoch = result.LeaderEpoch,
        StartOffset = result.StartOffset,
        DeliveryCompleteCount = result.DeliveryCompleteCount,
        History = LogHistory.Of(
            result.LogEpochs.Select(static epoch => new Coordination.LogEpoch(epoch.Epoch, epoch.StartOffset))),
        Batches =
        [
            .. result.CompleteBatches.Select(static batch =>
                new ShareStateBatch(batch.FirstOffset, batch.LastOffset, DeliveryState.Archived, 0)),
        ],
    };
}
