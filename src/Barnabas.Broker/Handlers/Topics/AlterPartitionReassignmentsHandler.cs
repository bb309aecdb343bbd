using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>AlterPartitionReassignments (45): moves replicas (KIP-455). Decided by the controller.</summary>
internal sealed class AlterPartitionReassignmentsHandler(IControllerChannel controller)
    : MessageHandler<AlterPartitionReassignmentsRequest>
{
    public override ApiKey Api => ApiKey.AlterPartitionReassignments;

    protected override void Handle(Request request, AlterPartitionReassignmentsRequest message) =>
        ControllerRequests.Submit(
            controller, request, new AlterPartitionReassignmentsCommand(message), static done => done.Response);
}
