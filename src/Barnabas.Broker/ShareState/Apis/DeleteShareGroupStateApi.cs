using Barnabas.Coordination;
using Barnabas.Protocol;

using static Barnabas.Protocol.DeleteShareGroupStateRequest;
using static Barnabas.Protocol.DeleteShareGroupStateResponse;

namespace Barnabas.Broker;

/// <summary>DeleteShareGroupState (86). Sent by group coordinators.</summary>
internal sealed class DeleteShareGroupStateApi : ShareStateMapping<
    DeleteShareGroupStateRequest, DeleteStateData, PartitionData,
    DeleteShareGroupStateResponse, DeleteStateResult, PartitionResult>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.Delete;
}
