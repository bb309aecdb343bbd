using System.Text.Json;
using Barnabas.Client;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using ConfigEntry = Barnabas.Client.ConfigEntry;
using ConfigResource = Barnabas.Client.ConfigResource;

namespace Barnabas.Cli;

/// <summary><c>acls --explain</c>: applies the ACLs and the authorizer's settings of a cluster.</summary>
internal sealed class AclExplainer(KafkaAdmin admin, Messages messages, bool asJson)
{
    /// <summary>The exit code if an operation is denied, which is no failure of the command.</summary>
    private const int Denied = 2;

    public async Task<int> ExplainAsync(AclQuery query, CancellationToken cancellation)
    {
        Dictionary<AclFilter, IReadOnlyList<AclBinding>> acls = [];
        foreach (AclFilter resource in query.Operations.Select(static operation => operation.Resource).Distinct())
        {
            acls[resource] = await admin.DescribeAclsAsync(
                resource with { PatternType = AclPatternType.Match }, cancellation).ConfigureAwait(false);
        }

        if (query.Host is null && acls.Values.Any(static some => some.Any(static acl => acl.Host != "*")))
        {
            messages.Warning("ACLs for particular hosts are left out. --host names the address of the client.");
        }

        AccessPolicy policy = await PolicyAsync(cancellation).ConfigureAwait(false);
        List<AclExplanation> explanations =
        [
            .. query.Operations.Select(operation => AclExplanation.Of(
                query,
                new AclBinding(
                    operation.Resource.ResourceType,
                    operation.Resource.ResourceName!,
                    query.Principal,
                    operation.Operation),
                acls[operation.Resource],
                policy)),
        ];
        Print(explanations);
        return explanations.TrueForAll(static explanation => explanation.Decision.IsAllowed) ? 0 : Denied;
    }

    private static void Write(Utf8JsonWriter json, AclExplanation explanation)
    {
        json.WriteStartObject();
        json.WriteString("principal", explanation.Requested.Principal);
        json.WriteString("operation", AclText.Name(explanation.Requested.Operation));
        json.WriteString("resourceType", AclText.Name(explanation.Requested.ResourceType));
        json.WriteString("resourceName", explanation.Requested.ResourceName);
        json.WriteBoolean("allowed", explanation.Decision.IsAllowed);
        json.WriteString("reason", AclText.Name(explanation.Decision.Reason));
        if (explanation.Acl is { } acl)
        {
            json.WritePropertyName("acl");
            AclText.Write(json, acl);
        }

        json.WriteStartArray("remedy");
        foreach (string options in explanation.Remedy)
        {
            json.WriteStringValue(options);
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private void Print(List<AclExplanation> explanations)
    {
        if (asJson)
        {
            Console.Out.WriteLine(JsonText.Of(json =>
            {
                json.WriteStartArray();
                explanations.ForEach(explanation => Write(json, explanation));
                json.WriteEndArray();
            }));
            return;
        }

        foreach (AclExplanation explanation in explanations)
        {
            TextOutput.WriteLine(
                $"{explanation.Requested.Operation} on {explanation.Requested.ResourceType}:"
                + $"{explanation.Requested.ResourceName} is "
                + $"{(explanation.Decision.IsAllowed ? "allowed" : "denied")} {explanation.Reason}");
        }

        List<string> remedy = [.. explanations.SelectMany(static explanation => explanation.Remedy).Distinct()];
        if (remedy.Count > 0)
        {
            Console.Out.WriteLine(
                messages.Target.AddTo("\nTo allow what is denied, run barnabas acls with each of these:"));
            remedy.ForEach(static options => TextOutput.WriteLine($"  {options}"));
        }
    }

    /// <summary>From the settings of one node. Apache Kafka hides their values.</summary>
    private async Task<AccessPolicy> PolicyAsync(CancellationToken cancellation)
    {
        Dictionary<string, string?> settings = [];
        try
        {
            ClusterDescription cluster = await admin.DescribeClusterAsync(cancellation).ConfigureAwait(false);
            ConfigResource node = new(Client.ConfigResourceType.Broker, $"{cluster.Brokers[0].Id}");
            foreach (ConfigEntry entry in await admin.DescribeConfigsAsync(node, cancellation).ConfigureAwait(false))
            {
                settings[entry.Name] = entry.Value;
            }
        }
        catch (KafkaException denied) when (denied.ErrorCode == ErrorCode.ClusterAuthorizationFailed)
        {
            settings[AuthorizerKeys.SuperUsers.Name] = settings[AuthorizerKeys.AllowEveryoneIfNoAclFound.Name] = null;
        }

        if (settings.GetValueOrDefault(AuthorizerKeys.Mode.Name) == "log")
        {
            messages.Warning($"Denials are only logged, because the node has {AuthorizerKeys.Mode.Name}=log.");
        }

        return new AccessPolicy(
            AuthorizerSettings.SplitPrincipals(ValueOf(AuthorizerKeys.SuperUsers, "")),
            ValueOf(AuthorizerKeys.AllowEveryoneIfNoAclFound, "false") == "true");

        string ValueOf(ConfigKey key, string unset)
        {
            string? value = settings.GetValueOrDefault(key.Name, unset);
            if (value is null)
            {
                messages.Warning(
                    $"{key.Name} is not considered: only Barnabas shows it, and only with DescribeConfigs on the "
                    + "cluster.");
            }

            return value ?? unset;
        }
    }
}
