using System.Globalization;
using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>Shows and changes quotas for <c>barnabas configs</c>.</summary>
/// <param name="entity">
/// By <c>user</c>, <c>client-id</c> or <c>ip</c>, in the order of the command line: a name, null for the default,
/// <c>*</c> for all names.
/// </param>
internal sealed class ClientQuotaConfigs(KafkaAdmin admin, IReadOnlyDictionary<string, string?> entity, bool asJson)
{
    /// <summary>Stands for all names of a type.</summary>
    public const string All = "*";

    public async Task<int> DescribeAsync(CancellationToken cancellation)
    {
        IReadOnlyList<ClientQuota> quotas = await admin
            .DescribeClientQuotasAsync(entity, withOthers: false, cancellation).ConfigureAwait(false);
        if (asJson)
        {
            PrintJson(quotas);
            return 0;
        }

        foreach (ClientQuota quota in quotas)
        {
            TextOutput.WriteLine($"Quota configs for {Describe(quota.Entity)} are {string.Join(", ", quota.Limits
                .OrderBy(static limit => limit.Key, StringComparer.Ordinal)
                .Select(static limit => $"{limit.Key}={JavaNumber.Text(limit.Value)}"))}");
        }

        return 0;
    }

    public async Task<int> AlterAsync(IReadOnlyList<ConfigAlteration> changes, CancellationToken cancellation)
    {
        if (entity.Values.Contains(All))
        {
            throw new CommandFailure("an entity name must be specified with --alter of quotas");
        }

        Dictionary<string, double?> limits = [];
        foreach (ConfigAlteration change in changes)
        {
            limits[change.Name] = change.Value is not { } text ? null
                : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double limit) ? limit
                : throw new CommandFailure($"Cannot parse quota configuration value for {change.Name}: {text}");
        }

        string[] deleted = [.. limits.Where(static limit => limit.Value is null).Select(static limit => limit.Key)];
        await RequireAsync(deleted, cancellation).ConfigureAwait(false);
        (await admin.AlterClientQuotasAsync(entity, limits, cancellation: cancellation).ConfigureAwait(false))
            .ThrowIfFailed();
        TextOutput.WriteLine(asJson
            ? JsonText.Of(json =>
            {
                json.WriteStartObject();
                json.WriteString("altered", Describe(entity));
                json.WriteEndObject();
            })
            : Completion());
        return 0;
    }

    /// <summary>Refuses to delete quotas that the entity does not have: their names may be misspelt.</summary>
    private async Task RequireAsync(string[] deleted, CancellationToken cancellation)
    {
        if (deleted.Length == 0)
        {
            return;
        }

        IReadOnlyList<ClientQuota> quotas = await admin
            .DescribeClientQuotasAsync(entity, withOthers: false, cancellation).ConfigureAwait(false);
        string[] missing = [.. deleted.Except(quotas.SelectMany(static quota => quota.Limits.Keys))];
        if (missing.Length > 0)
        {
            throw new CommandFailure($"Invalid config(s): {string.Join(',', missing)}");
        }
    }

    /// <summary>As in Kafka's tool, which names only the first part of an entity.</summary>
    private string Completion()
    {
        (string type, string? name) = entity.First();
        string word = type == "client-id" ? "client" : type;
        return name is null
            ? $"Completed updating default config for {word}s in the cluster."
            : $"Completed updating config for {word} {name}.";
    }

    private static string Describe(IReadOnlyDictionary<string, string?> entity) => string.Join(
        ", ",
        new[] { ("user", "user-principal"), ("client-id", "client-id"), ("ip", "ip") }
            .Where(type => entity.ContainsKey(type.Item1))
            .Select(type => entity[type.Item1] is { } name ? $"{type.Item2} '{name}'" : $"the default {type.Item2}"));

    private static void PrintJson(IReadOnlyList<ClientQuota> quotas) => Console.Out.WriteLine(JsonText.Of(json =>
    {
        json.WriteStartArray();
        foreach (ClientQuota quota in quotas)
        {
            json.WriteStartObject();
            json.WriteStartObject("entity");
            foreach ((string type, string? name) in quota.Entity)
            {
                json.WriteString(type, name);
            }

            json.WriteEndObject();
            json.WriteStartObject("quotas");
            foreach ((string name, double limit) in quota.Limits)
            {
                json.WriteNumber(name, limit);
            }

            json.WriteEndObject();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }));
}
