using System.Globalization;
using System.Text.Json;
using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>Shows and changes quotas, and with them the credentials of users, for <c>barnabas configs</c>.</summary>
/// <param name="entity">
/// By <c>user</c>, <c>client-id</c> or <c>ip</c>, in the order of the command line: a name, null for the default,
/// <see cref="All"/> for all names.
/// </param>
internal sealed class ClientQuotaConfigs(KafkaAdmin admin, IReadOnlyDictionary<string, string?> entity, bool asJson)
{
    /// <summary>Stands for all names of a type. No argument can have this value.</summary>
    public const string All = "\0";

    /// <summary>All names in a query, but an ordinary name in a change of credentials.</summary>
    public const string Wildcard = "*";

    public async Task<int> DescribeAsync(Messages messages, CancellationToken cancellation)
    {
        Dictionary<string, string?> filter =
            entity.ToDictionary(static part => part.Key, static part => part.Value is All ? Wildcard : part.Value);
        IReadOnlyList<ClientQuota> quotas = await admin
            .DescribeClientQuotasAsync(filter, withOthers: false, cancellation).ConfigureAwait(false);
        ILookup<string, ScramCredential> credentials =
            (await new ScramCredentialConfigs(admin, entity).ReadAsync(messages, cancellation).ConfigureAwait(false))
            .ToLookup(static credential => credential.User);
        if (asJson)
        {
            PrintJson(quotas, credentials);
            return 0;
        }

        foreach (ClientQuota quota in quotas)
        {
            TextOutput.WriteLine($"Quota configs for {Describe(quota.Entity)} are {string.Join(", ", quota.Limits
                .OrderBy(static limit => limit.Key, StringComparer.Ordinal)
                .Select(static limit => $"{limit.Key}={JavaNumber.Text(limit.Value)}"))}");
        }

        foreach (IGrouping<string, ScramCredential> user in credentials)
        {
            TextOutput.WriteLine(
                $"SCRAM credential configs for user-principal '{user.Key}' are {ScramCredentialConfigs.Text(user)}");
        }

        return 0;
    }

    public async Task<int> AlterAsync(IReadOnlyList<ConfigAlteration> changes, CancellationToken cancellation)
    {
        await (changes.Any(ScramCredentialConfigs.IsCredential)
            ? new ScramCredentialConfigs(admin, entity).AlterAsync(changes, cancellation)
            : AlterQuotasAsync(changes, cancellation)).ConfigureAwait(false);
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

    private async Task AlterQuotasAsync(IReadOnlyList<ConfigAlteration> changes, CancellationToken cancellation)
    {
        if (entity.Values.Any(static name => name is All or Wildcard))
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

    private static void PrintJson(IReadOnlyList<ClientQuota> quotas, ILookup<string, ScramCredential> credentials) =>
        Console.Out.WriteLine(JsonText.Of(json =>
        {
            json.WriteStartArray();
            foreach (ClientQuota quota in quotas)
            {
                WriteJson(json, quota.Entity, quota.Limits, UserOf(quota) is { } user ? credentials[user] : []);
            }

            foreach (IGrouping<string, ScramCredential> user in
                credentials.ExceptBy(quotas.Select(UserOf), static user => user.Key))
            {
                WriteJson(json, [new("user", user.Key)], [], user);
            }

            json.WriteEndArray();
        }));

    private static string? UserOf(ClientQuota quota) => quota.Entity.GetValueOrDefault("user");

    private static void WriteJson(
        Utf8JsonWriter json,
        IEnumerable<KeyValuePair<string, string?>> entity,
        IEnumerable<KeyValuePair<string, double>> limits,
        IEnumerable<ScramCredential> credentials)
    {
        json.WriteStartObject();
        json.WriteStartObject("entity");
        foreach ((string type, string? name) in entity)
        {
            json.WriteString(type, name);
        }

        json.WriteEndObject();
        json.WriteStartObject("quotas");
        foreach ((string name, double limit) in limits)
        {
            json.WriteNumber(name, limit);
        }

        json.WriteEndObject();
        if (credentials.Any())
        {
            json.WriteStartObject("scramIterations");
            foreach (ScramCredential credential in credentials)
            {
                json.WriteNumber(ScramCredentialConfigs.NameOf(credential), credential.Iterations);
            }

            json.WriteEndObject();
        }

        json.WriteEndObject();
    }
}
