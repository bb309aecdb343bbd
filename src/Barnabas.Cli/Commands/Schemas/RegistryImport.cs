using System.Text.Json.Nodes;

namespace Barnabas.Cli;

/// <summary>Copies one registry into another, with its ids and versions. The source is only read.</summary>
internal sealed class RegistryImport(RegistryConnection source, RegistryConnection target)
{
    private const int ReferenceDepthMax = 100;
    private const int ListLengthMax = 10_000_000;

    private static readonly string[] CopiedFields =
        ["id", "guid", "version", "schemaType", "references", "metadata", "ruleSet", "schema"];

    /// <summary>Those that are not written yet, by their paths.</summary>
    private readonly Dictionary<string, Entry> _pending = [];
    private readonly List<Entry> _written = [];
    private readonly Dictionary<string, JsonObject> _configs = [];

    /// <param name="force">The target may have schemas.</param>
    /// <returns>The numbers of subjects and versions.</returns>
    public async Task<(int Subjects, int Versions)> RunAsync(bool force)
    {
        string? only = source.Context;
        RequireUsableTarget();
        string[] subjects = [.. await ListSubjectsAsync(only)];
        if (subjects is [] && only is not null)
        {
            throw new CommandFailure($"{source} has no subjects that you may read. Check the name of the context.");
        }

        string[] contexts = [.. subjects.Select(ContextOf).Prepend(only ?? "").Distinct()];
        await ReadConfigsAsync(contexts.Concat(subjects));
        await ReadVersionsAsync(subjects);
        Dictionary<string, int> maxIds = await ReadMaxIdsAsync();
        if (!force && (await target.GetAsync("subjects")).Texts() is [_, ..] present)
        {
            throw new CommandFailure($"{target} has {present.Length} subjects. To import beside them, add --force.");
        }

        await RequireNoAliasInTargetAsync(subjects);
        await new OutsideReferences(source, target)
            .RequireSameAsync([.. _pending.Values.Select(static entry => (entry.Subject, (JsonNode)entry.Json))]);
        int versions = _pending.Count;
        await SetModeAsync(contexts, "IMPORT", maxIds);
        try
        {
            await WriteAsync();
        }
        catch (CommandFailure failure)
        {
            throw new CommandFailure(
                failure.Message,
                [
                    $"{_written.Count} versions are imported. The registry stays in IMPORT mode, so that new schemas "
                        + "do not take the remaining ids.",
                    "Repeat the command with --force, or give up with PUT /mode and {\"mode\":\"READWRITE\"}.",
                    .. contexts.Where(static context => context != "")
                        .Select(static context => $"To give up, send the same to /mode/{context} too."),
                ]);
        }

        await SetModeAsync(contexts, "READWRITE", maxIds: []);
        return (subjects.Length, versions);
    }

    /// <summary>The prefix <c>:.name:</c>; empty for the default context.</summary>
    private static string ContextOf(string subject) =>
        subject is [':', '.', ..] ? subject[..(subject.IndexOf(':', 1) + 1)] : "";

    private static string PathOf(string subject, string version) =>
        $"{RegistryConnection.PathOf(subject)}/versions/{Uri.EscapeDataString(version)}";

    private static string SettingPath(string kind, string scope) =>
        scope == "" ? kind : $"{kind}/{Uri.EscapeDataString(scope)}";

    private void RequireUsableTarget()
    {
        bool copiesToOtherContext = source.Context == "" && target.Context is { Length: > 0 };
        if (source.SharesServerWith(target) && !copiesToOtherContext)
        {
            throw new CommandFailure($"{source} is both the source and the target. Name the target with --url.");
        }

        if (source.Context is { Length: > 0 } from && target.Context is { } to && from != to)
        {
            throw new CommandFailure($"The context {from} keeps its name. Remove /contexts from the target's URL.");
        }
    }

    private async Task RequireNoAliasInTargetAsync(string[] subjects)
    {
        foreach (string subject in subjects)
        {
            if (await target.FindAsync(SettingPath("config", subject)) is JsonObject config
                && config["alias"]?.ToString() is { Length: > 0 } alias)
            {
                throw new CommandFailure(
                    $"In {target}, {subject} is an alias of {alias}, which would get its versions. Remove the alias.");
            }
        }
    }

    /// <param name="context">Null for all contexts.</param>
    private async Task<IEnumerable<string>> ListSubjectsAsync(string? context)
    {
        // Registries differ in whether the plain list has all contexts, and in whether they know this prefix.
        List<string> plain = await ListAsync("subjects?deleted=true");
        return context is null
            ? plain.Union(await ListAsync("subjects?deleted=true&subjectPrefix=:*:"))
            : plain.Select(subject => ContextOf(subject) == "" ? context + subject : subject)
                .Where(subject => ContextOf(subject) == context).Distinct();
    }

    /// <summary>Some registries cut lists off silently. Others ignore the offset, and repeat the whole list.</summary>
    private async Task<List<string>> ListAsync(string path, bool mayBeMissing = false)
    {
        List<string> items = [];
        HashSet<string> seen = [];
        string[] page = (mayBeMissing ? await source.FindAsync(path) : await source.GetAsync(path)).Texts();
        while (Array.FindAll(page, seen.Add) is [_, ..] added)
        {
            items.AddRange(added);
            if (items.Count > ListLengthMax)
            {
                throw new CommandFailure($"{source}/{path} lists more than {ListLengthMax} items.");
            }

            page = (await source.FindAsync($"{path}{(path.Contains('?') ? '&' : '?')}offset={items.Count}")).Texts();
        }

        return items;
    }

    private async Task ReadVersionsAsync(string[] subjects)
    {
        foreach (string subject in subjects)
        {
            string versions = $"{RegistryConnection.PathOf(subject)}/versions";
            // In this order, a version that is added meanwhile is not taken for a deleted one.
            List<string> all = await ListAsync($"{versions}?deleted=true");
            HashSet<string> live = [.. await ListAsync(versions, mayBeMissing: true)];
            foreach (string version in all)
            {
                JsonObject json = (await source.GetAsync($"{PathOf(subject, version)}?deleted=true")).Members();
                json.Select(static field => field.Key).Except(CopiedFields).ToList().ForEach(key => json.Remove(key));
                _pending[PathOf(subject, version)] = new Entry(subject, version, json, !live.Contains(version));
            }
        }
    }

    /// <summary>
    /// The highest id per context, if reported. Records may have the ids of removed or hidden schemas.
    /// </summary>
    private async Task<Dictionary<string, int>> ReadMaxIdsAsync()
    {
        Dictionary<string, int> maxIds = [];
        foreach (Entry entry in _pending.Values.DistinctBy(static entry => ContextOf(entry.Subject)))
        {
            JsonNode? found = await source.FindAsync($"schemas/ids/{Uri.EscapeDataString(entry.Json.Field("id"))}"
                + $"?fetchMaxId=true&subject={Uri.EscapeDataString(entry.Subject)}");
            if (int.TryParse(found?.Members()["maxId"]?.ToString(), out int maxId))
            {
                maxIds[ContextOf(entry.Subject)] = maxId;
            }
        }

        return maxIds;
    }

    private async Task ReadConfigsAsync(IEnumerable<string> scopes)
    {
        foreach (string scope in scopes)
        {
            string path = SettingPath("config", scope);
            if (await source.FindAsync(path) is JsonObject config)
            {
                if (config["alias"]?.ToString() is { Length: > 0 } alias)
                {
                    throw new CommandFailure($"{scope} is an alias of {alias}, which hides its own versions. Remove "
                        + $"the alias in {source} for the import, or their ids would be lost.");
                }

                config.Remove("compatibilityLevel", out JsonNode? level);
                config["compatibility"] = level;
                _configs[path] = config;
            }
        }
    }

    private async Task WriteAsync()
    {
        foreach (string path in _pending.Keys.ToList())
        {
            await WriteVersionAsync(path, depth: 0);
        }

        // Referrers first.
        foreach (Entry entry in _written.Where(static entry => entry.IsDeleted).Reverse())
        {
            await target.SendAsync(HttpMethod.Delete, PathOf(entry.Subject, entry.Version));
        }

        foreach ((string path, JsonObject config) in _configs)
        {
            await target.SendAsync(HttpMethod.Put, path, config);
        }
    }

    private async Task WriteVersionAsync(string path, int depth)
    {
        if (depth > ReferenceDepthMax || !_pending.Remove(path, out Entry? entry))
        {
            return;
        }

        foreach (JsonNode? reference in entry.Json["references"].Items())
        {
            string subject = reference.Field("subject");
            subject = ContextOf(subject) switch
            {
                "" => ContextOf(entry.Subject) + subject,
                ":.:" => subject[":.:".Length..],
                _ => subject,
            };
            await WriteVersionAsync(PathOf(subject, reference.Field("version")), depth + 1);
        }

        // A repeated import must not bring it back for a while.
        if (entry.IsDeleted && await target.FindAsync(path) is null
            && await target.FindAsync($"{path}?deleted=true") is { } copy
            && (copy.Field("id"), copy.Field("schema")) == (entry.Json.Field("id"), entry.Json.Field("schema"))
            && (copy["guid"] is not { } own || entry.Json["guid"] is not { } sent || JsonNode.DeepEquals(own, sent)))
        {
            return;
        }

        try
        {
            await target.SendAsync(HttpMethod.Post, $"{RegistryConnection.PathOf(entry.Subject)}/versions", entry.Json);
            _written.Add(entry);
        }
        catch (CommandFailure failure)
        {
            throw new CommandFailure($"Version {entry.Version} of {entry.Subject}: {failure.Message}");
        }
    }

    private async Task SetModeAsync(string[] contexts, string mode, Dictionary<string, int> maxIds)
    {
        foreach (string context in contexts)
        {
            string query = maxIds.TryGetValue(context, out int maxId) ? $"force=true&maxId={maxId}" : "force=true";
            await target.SendAsync(
                HttpMethod.Put, $"{SettingPath("mode", context)}?{query}", new JsonObject { ["mode"] = mode });
        }
    }

    private sealed record Entry(string Subject, string Version, JsonObject Json, bool IsDeleted);
}
