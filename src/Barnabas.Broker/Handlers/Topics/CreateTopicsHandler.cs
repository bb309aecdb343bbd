using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// CreateTopics (19): creates topics with their partitions and configurations. From version 4 on -1 means the default
/// (KIP-464), version 5 returns the resulting configuration (KIP-525), version 7 the topic id (KIP-516). Decided by the
/// controller.
/// </summary>
internal sealed class CreateTopicsHandler(
    IControllerChannel controller, LiveConfigs configs, ClientQuotas quotas, TimeProvider time)
    : MessageHandler<CreateTopicsRequest>
{
    private const short FirstWithConfigs = 5;

    /// <summary>The first version whose clients know THROTTLING_QUOTA_EXCEEDED (KIP-599).</summary>
    private const short FirstWithQuotaError = 6;

    /// <summary>The response contains some thirty configurations per topic.</summary>
    private const int ShortTopicsMax = 20;

    public override ApiKey Api => ApiKey.CreateTopics;

    protected override AccessRule<CreateTopicsRequest> Requires => TopicAccess.CreateTopics;

    protected override bool IsLong(short version, CreateTopicsRequest message) => message.Topics.Count > ShortTopicsMax;

    protected override void Handle(Request request, CreateTopicsRequest message) =>
        ControllerRequests.Submit(
            controller,
            request,
            new CreateTopicsCommand(message)
            {
                // A validate-only request does not count against the quota.
                MutationQuota = message.ValidateOnly
                    ? null
                    : MutationQuota.Of(request, quotas, time, FirstWithQuotaError),
            },
            done => WithConfigs(request.Version, message, done.Response));

    /// <summary>Adds all configurations of the created topics, with their origin.</summary>
    private CreateTopicsResponse WithConfigs(short version, CreateTopicsRequest message, CreateTopicsResponse response)
    {
        if (version < FirstWithConfigs)
        {
            return response;
        }

        foreach (CreateTopicsResponse.CreatableTopicResult created in response.Topics)
        {
            if (created.ErrorCode != (short)ErrorCode.None)
            {
                continue;
            }

            Dictionary<string, string> overrides = new(StringComparer.Ordinal);
            CreateTopicsRequest.CreatableTopic requested = message.Topics.Find(t => t.Name == created.Name)!;
            foreach (CreateTopicsRequest.CreatableTopicConfig config in requested.Configs)
            {
                if (config.Value is not null)
                {
                    overrides[config.Name] = config.Value;
                }
            }

            created.Configs = [];
            foreach (ConfigEntry entry in ConfigDescriber.DescribeTopic(overrides, configs.Broker))
            {
                created.Configs.Add(new CreateTopicsResponse.CreatableTopicConfigs
                {
                    Name = entry.Name,
                    Value = entry.IsSensitive ? null : entry.Value,
                    ReadOnly = entry.IsReadOnly,
                    ConfigSource = (sbyte)entry.Source,
                    IsSensitive = entry.IsSensitive,
                });
            }
        }

        return response;
    }
}
