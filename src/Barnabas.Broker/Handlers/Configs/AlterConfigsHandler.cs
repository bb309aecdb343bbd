using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using RequestedResource = Barnabas.Protocol.AlterConfigsRequest.AlterConfigsResource;
using Result = Barnabas.Protocol.AlterConfigsResponse.AlterConfigsResourceResponse;

namespace Barnabas.Broker;

/// <summary>
/// AlterConfigs (33): replaces the whole configuration of a resource; superseded by IncrementalAlterConfigs (KIP-339).
/// Decided by the controller.
/// </summary>
/// <param name="brokers">Null on a controller's listener.</param>
internal sealed class AlterConfigsHandler(
    IControllerChannel controller, BrokerConfigCheck? brokers, SchemasTopicGuard guard)
    : MessageHandler<AlterConfigsRequest>
{
    public override ApiKey Api => ApiKey.AlterConfigs;

    protected override AccessRule<AlterConfigsRequest> Requires => ConfigAccess.Replace;

    /// <summary>The check of a broker's configuration may read key stores.</summary>
    protected override bool IsLong(short version, AlterConfigsRequest message) =>
        message.Resources.Exists(static resource => resource.ResourceType == (sbyte)ConfigResourceType.Broker);

    protected override void Handle(Request request, AlterConfigsRequest message)
    {
        string? spelling =
            brokers?.Respell(message.Resources, ResourceOf, static (requested, name) => requested.ResourceName = name);
        List<(RequestedResource Change, string Problem)> refused =
            guard.TakeRefused(message.Resources, ResourceOf, static (requested, _) => Proposed(requested));
        if (refused.Count > 0 && message.Resources.Count == 0)
        {
            request.Reply(AsAsked(new AlterConfigsResponse { Responses = refused.ConvertAll(Refusal) }));
            return;
        }

        refused.AddRange(
            brokers?.TakeRefused(message.Resources, ResourceOf, static (requested, _) => Proposed(requested)) ?? []);
        ControllerRequests.Submit(
            controller,
            request,
            new AlterConfigsCommand(message) { ThroughBroker = brokers is not null || request.IsForwarded },
            done =>
            {
                done.Response.Responses.AddRange(refused.Select(Refusal));
                return AsAsked(done.Response);
            });

        AlterConfigsResponse AsAsked(AlterConfigsResponse response)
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

    private static Dictionary<string, string>? Proposed(RequestedResource requested)
    {
        Dictionary<string, string> proposed = new(StringComparer.Ordinal);
        return requested.Configs.TrueForAll(config => config.Value is { } value && proposed.TryAdd(config.Name, value))
            ? proposed
            : null;
    }
}
