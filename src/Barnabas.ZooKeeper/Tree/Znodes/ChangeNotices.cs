using System.Collections.Immutable;
using System.Text;
using System.Text.Json;

namespace Barnabas.ZooKeeper;

/// <summary>The sequential znodes that tell brokers to read an entity again.</summary>
public static class ChangeNotices
{
    /// <summary>The parents of the notices, which brokers watch.</summary>
    public static ImmutableArray<string> Folders { get; } =
    [
        ZnodePaths.ConfigChanges, ZnodePaths.LiteralAclChanges, ZnodePaths.PrefixedAclChanges, ZnodePaths.TokenChanges,
    ];

    /// <summary>The notice for an entity: the path to which ZooKeeper appends a number, and the data.</summary>
    public static (string Path, byte[] Data) For(string entityPath)
    {
        if (ZnodePaths.IsBelow(entityPath, ZnodePaths.Tokens))
        {
            return ($"{ZnodePaths.TokenChanges}/token_change_", Encoding.UTF8.GetBytes(ZnodePaths.NameOf(entityPath)));
        }

        if (!EntityPaths.IsAcl(entityPath))
        {
            return ($"{ZnodePaths.ConfigChanges}/config_change_", ZnodeJson.Encode(json =>
            {
                json.WriteNumber("version", 2);
                json.WriteString("entity_path", entityPath[(ZnodePaths.Config.Length + 1)..]);
            }));
        }

        (_, sbyte pattern, string name) = EntityPaths.ParseAcls(entityPath);
        string type = AclNames.ToUpperSnake(ZnodePaths.NameOf(ZnodePaths.ParentOf(entityPath)));
        return pattern == AclNames.Literal
            ? ($"{ZnodePaths.LiteralAclChanges}/acl_changes_", Encoding.UTF8.GetBytes($"{type}:{name}"))
            : ($"{ZnodePaths.PrefixedAclChanges}/acl_changes_", ZnodeJson.Encode(json =>
            {
                json.WriteNumber("version", 1);
                json.WriteString("resourceType", type);
                json.WriteString("name", name);
                json.WriteString("patternType", "PREFIXED");
            }));
    }

    /// <summary>The path of the entity that a notice names.</summary>
    public static Decoded<string> Decode(string noticePath, byte[]? data) => ZnodePaths.ParentOf(noticePath) switch
    {
        ZnodePaths.ConfigChanges => ZnodeJson.Decode(noticePath, data, ReadConfigNotice),
        ZnodePaths.PrefixedAclChanges => ZnodeJson.Decode(noticePath, data, static json =>
            AclPath(json.Text("resourceType"), PatternOf(json), json.Text("name"))
            ?? throw new FormatException("the notice names no resource")),
        ZnodePaths.LiteralAclChanges when Encoding.UTF8.GetString(data ?? []).Split(':', 2) is [var type, var name]
            && AclPath(type, AclNames.Literal, name) is { } path => new(path, null),
        ZnodePaths.TokenChanges when EntityPaths.OfToken(Encoding.UTF8.GetString(data ?? [])) is { } path =>
            new(path, null),
        _ => ZnodeJson.Malformed<string>(noticePath, "the notice names no entity"),
    };

    private static sbyte PatternOf(JsonElement json) =>
        json.Has("patternType") && json.Text("patternType") == "LITERAL" ? AclNames.Literal : AclNames.Prefixed;

    private static string? AclPath(string type, sbyte pattern, string name) =>
        EntityPaths.OfAcls(AclNames.ResourceTypes.NumberOf(type), pattern, name);

    private static string ReadConfigNotice(JsonElement json)
    {
        // Version 1 is what tools before 0.10.1 write.
        string entity = json.Has("entity_type") && !(json.Has("entity_path") && json.Text("entity_path").Length > 0)
            ? $"{json.Text("entity_type")}/{json.Text("entity_name")}"
            : json.Text("entity_path");
        string path = $"{ZnodePaths.Config}/{entity}";
        ZnodeJson.Require(
            entity.Split('/').All(ZnodePaths.IsLegalName)
            && (EntityPaths.ParseResource(path) is not null || EntityPaths.ParseQuotaEntity(path) is not null),
            "the notice names no entity");
        return path;
    }
}
