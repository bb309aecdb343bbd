using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// UpdateFeatures (57): changes finalized feature levels (KIP-584). Version 1 distinguishes safe from unsafe
/// downgrades, version 2 has one result for all features (KIP-1022). Decided by the controller.
/// </summary>
internal sealed class UpdateFeaturesHandler(IControllerChannel controller) : MessageHandler<UpdateFeaturesRequest>
{
    public override ApiKey Api => ApiKey.UpdateFeatures;

    protected override AccessRule<UpdateFeaturesRequest> Requires =>
        ForCommand(AccessOperation.Alter, static request => new UpdateFeaturesCommand(request));

    protected override void Handle(Request request, UpdateFeaturesRequest message)
    {
        UpdateFeaturesCommand command = new(message);
        if ((MigrationAction)message.MigrationAction == MigrationAction.Rollback
            && request.Authorizer?.MayLackAclsFor(request.Requester()) == true)
        {
            command.Fail(
                ErrorCode.ClusterAuthorizationFailed,
                "Until the ACLs are copied from ZooKeeper, only a super user may roll back.");
            request.Reply(command.Response);
            return;
        }

        ControllerRequests.Submit(controller, request, command, static done => done.Response);
    }
}
