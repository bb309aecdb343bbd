using Barnabas.Coordination;
using Barnabas.Protocol;

using static Barnabas.Protocol.InitializeShareGroupStateRequest;
using static Barnabas.Protocol.InitializeShareGroupStateResponse;

namespace Barnabas.Broker;

/// <summary>InitializeShareGroupState (83). Sent by group coordinators.</summary>
internal sealed class InitializeShareGroupStateApi : ShareStateMapping<
    InitializeShareGroupStateRequest, InitializeStateData, PartitionData,
    InitializeShareGroupStateResponse, InitializeStateResult, PartitionResult>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.Initialize;

    protected override PartitionData WriteArguments(ShareStateUpdate arguments) =>
        new() { StateEpoch = arguments.StateEpoch, StartOffset = arguments.StartOffset };

    protected override ShareStateUpdate ReadArguments(PartitionData data) =>
        ShareStateUpdate.None with { StateEpoch = data.StateEpoch, StartOffset = data.StartOffset };
}
