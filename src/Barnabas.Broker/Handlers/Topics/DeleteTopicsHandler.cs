using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// DeleteTopics (20): deletes topics by name, from version 6 also by id (KIP-516), unless <c>delete.topic.enable</c> is
/// false. Decided by the controller.
/// </summary>
internal sealed class DeleteTopicsHandler(
    IControllerChannel controller, LiveConfigs configs, ClientQuotas quotas, TimeProvider time)
    : MessageHandler<DeleteTopicsRequest>
{
    /// <summary>The first version whose clients know THROTTLING_QUOTA_EXCEEDED (KIP-599).</summary>
    private const short FirstWithQuotaError = 5;

    public override ApiKey Api => ApiKey.DeleteTopics;

    protected override AccessRule<DeleteTopicsRequest> Requires => TopicAccess.DeleteTopics;

    protected override void Handle(Request request, DeleteTopicsRequest message)
    {
        DeleteTopicsCommand command = new(message)
        {
            MutationQuota = MutationQuota.Of(request, quotas, time, FirstWithQuotaError),
        };
        if (!configs.Node.TopicCreation.DeletionAllowed)
        {
            // This error code exists since version 3 (KIP-322).
            command.Fail(
                request.Version >= 3 ? ErrorCode.TopicDeletionDisabled : ErrorCode.InvalidRequest,
                "Topic deletion is disabled.");
            request.Reply(command.Response);
            return;
        }

        ControllerRequests.Submit(controller, request, command, static done => done.Response);
    }
}
