using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using RequestedResource = Barnabas.Protocol.IncrementalAlterConfigsRequest.AlterConfigsResource;
using Result = Barnabas.Protocol.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;

namespace Barnabas.Broker;

/// <summary>
/// IncrementalAlterConfigs (44): sets, deletes, appends to and subtracts from configurations (KIP-339). Decided by the
/// controller, except for the levels of this node's loggers.
/// </summary>
/// <param name="brokers">Null on a controller's listener.</param>
internal sealed class IncrementalAlterConfigsHandler(
    IControllerChannel controller,
    BrokerConfigCheck? brokers,
    BrokerLoggerConfigs loggers,
    IConfigValidation validation,
    SchemasTopicGuard guard)
    : MessageHandler<IncrementalAlterConfigsRequest>
{
    public override ApiKey Api => ApiKey.IncrementalAlterConfigs;

    protected override AccessRule<IncrementalAlterConfigsRequest> Requires =>
        ConfigAccess.Change(onLoggers: brokers is null ? AccessOperation.ClusterAction : AccessOperation.AlterConfigs);

    /// <summary>The check of a broker's configuration may read key stores.</summary>
    protected override bool IsLong(short version, IncrementalAlterConfigsRequest message) =>
        message.Resources.Exists(static resource => resource.ResourceType == (sbyte)ConfigResourceType.Broker);

    protected override void Handle(Request request, IncrementalAlterConfigsRequest message)
    {
        string? spelling =
            brokers?.Respell(message.Resources, ResourceOf, static (requested, name) => requested.ResourceName = name);
        List<Result> own = guard
            .TakeRefused(message.Resources, ResourceOf, Preview, IncrementalAlterConfigsCommand.EditsList)
            .ConvertAll(Refusal);
        own.AddRange(loggers.TakeChanges(message));
        if (own.Count > 0 && message.Resources.Count == 0)
        {
            // Also while there is no controller, which is when more may have to be logged.
            request.Reply(AsAsked(new IncrementalAlterConfigsResponse { Responses = own }));
            return;
        }

        own.AddRange(brokers?.TakeRefused(message.Resources, ResourceOf, Preview).Select(Refusal) ?? []);
        ControllerRequests.Submit(
            controller,
            request,
            new IncrementalAlterConfigsCommand(message) { ThroughBroker = brokers is not null || request.IsForwarded },
            done =>
            {
                done.Response.Responses.AddRange(own);
                return AsAsked(done.Response);
            });

        IncrementalAlterConfigsResponse AsAsked(IncrementalAlterConfigsResponse response)
        {
            if (spelling is not null && response.Responses.Find(IsOwn) is { } result)
            {
                result.ResourceName = spelling;
            }

            return response;
        }

        bool IsOwn(Result item) =>
            item.ResourceType == (sbyte)ConfigResourceType.Broker && item.ResourceName == brokers?.Own.Name;
    }

    private static ConfigResource ResourceOf(RequestedResource requested) =>
        new((ConfigResourceType)requested.ResourceType, requested.ResourceName);

    private static Result Refusal((RequestedResource Change, string Problem) refused) => new()
    {
        ErrorCode = (short)ErrorCode.InvalidRequest,
        ErrorMessage = refused.Problem,
        ResourceType = refused.Change.ResourceType,
        ResourceName = refused.Change.ResourceName,
    };

    private IReadOnlyDictionary<string, string>? Preview(
        RequestedResource requested, IReadOnlyDictionary<string, string> current) =>
        IncrementalAlterConfigsCommand.Preview(requested, current, validation);
}
