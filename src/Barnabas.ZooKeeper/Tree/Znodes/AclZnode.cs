using System.Collections.Immutable;
using System.Text;
using System.Text.Json;

namespace Barnabas.ZooKeeper;

/// <summary>The ACLs of one resource pattern, which the path names.</summary>
public sealed record AclZnode(ImmutableArray<AclZnodeEntry> Entries)
{
    /// <summary>Matches nobody, but keeps <c>allow.everyone.if.no.acl.found</c> from opening the resource.</summary>
    private static readonly AclZnodeEntry Placeholder =
        new("Malformed:entry", "*", AclNames.Operations.NumberOf("All"), AclNames.Deny);

    public static Decoded<AclZnode> Decode(string path, byte[]? data) => Decode(path, data, static json =>
    {
        AclZnodeEntry entry = Read(json);
        ZnodeJson.Require(entry.Operation >= 0, "an 'operation' is unknown");
        ZnodeJson.Require(entry.PermissionType >= 0, "a 'permissionType' is neither Allow nor Deny");
        return entry;
    });

    /// <summary>
    /// As in Apache Kafka, an unknown operation or permission leaves the other entries in force, and of invalid JSON
    /// only a complete first value counts.
    /// </summary>
    public static Decoded<AclZnode> DecodeKnown(string path, byte[]? data)
    {
        byte[] first = ZnodeJson.FirstValue(data, out byte[] rest);
        Decoded<AclZnode> known = Decode(path, first, ReadKnown);
        return (first, rest) is ([_, ..], []) || data is null or []
            ? known
            : new(new AclZnode([.. known.Value?.Entries ?? [], Placeholder]), null);
    }

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteStartArray("acls");
        foreach (AclZnodeEntry entry in Entries)
        {
            json.WriteStartObject();
            json.WriteString("principal", entry.Principal);
            json.WriteString("permissionType", AclNames.Permissions.NameOf(entry.PermissionType));
            json.WriteString("host", entry.Host);
            json.WriteString("operation", AclNames.Operations.NameOf(entry.Operation));
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteNumber("version", 1);
    });

    /// <summary>
    /// Removes entries from a malformed znode, and keeps the text of the others and any trailing bytes. Null if its
    /// list cannot be read or lacks one of the entries, or if brokers would keep one of the denials.
    /// </summary>
    internal static byte[]? Without(string path, byte[]? data, List<AclZnodeEntry> removed)
    {
        byte[] first = ZnodeJson.FirstValue(data, out byte[] rest);
        if (first is []
            || !Decode(path, first, ReadKnown).TryGet(out AclZnode? known)
            || removed.Exists(entry => entry == Placeholder || !known.Entries.Contains(entry)))
        {
            return null;
        }

        HashSet<string>? unreadable = PrincipalsOfUnreadable(path, data);
        if (removed.Exists(entry =>
            entry.PermissionType == AclNames.Deny && unreadable?.Contains(entry.Principal) != false))
        {
            return null;
        }

        using JsonDocument document = JsonDocument.Parse(first);
        IEnumerable<string> kept = document.RootElement.Items("acls")
            .Where(item => !removed.Contains(ReadKnown(item)))
            .Select(static item => item.GetRawText());
        return [.. Encoding.UTF8.GetBytes($$"""{"version":1,"acls":[{{string.Join(',', kept)}}]}"""), .. rest];
    }

    /// <summary>Whose denials a malformed znode may hide; null if anybody's.</summary>
    internal static HashSet<string>? PrincipalsOfUnreadable(string path, byte[]? data) =>
        ZnodeJson.Decode(path, data, static json => json.Items("acls")
            .Where(static item => ReadKnown(item) == Placeholder)
            .Select(static item => item.Text("principal"))
            .ToHashSet(StringComparer.Ordinal)).Value;

    private static Decoded<AclZnode> Decode(string path, byte[]? data, Func<JsonElement, AclZnodeEntry> read) =>
        data is null or []
            ? new(new AclZnode([]), null)
            : ZnodeJson.Decode(path, data, json =>
            {
                var acls = new AclZnode([.. json.Items("acls").Select(read).Distinct()]);
                ZnodeJson.Require(json.Int("version") == 1, "'version' is not 1");
                return acls;
            });

    private static AclZnodeEntry ReadKnown(JsonElement json)
    {
        try
        {
            return Read(json) is { Operation: >= 0, PermissionType: >= 0 } entry ? entry : Placeholder;
        }
        catch (InvalidOperationException)
        {
            // An unpaired surrogate, which Apache Kafka accepts.
            return Placeholder;
        }
    }

    private static AclZnodeEntry Read(JsonElement json)
    {
        var entry = new AclZnodeEntry(
            json.Text("principal"),
            json.Text("host"),
            AclNames.Operations.NumberOf(json.Text("operation")),
            AclNames.Permissions.NumberOf(json.Text("permissionType")));
        ZnodeJson.Require(entry.Principal.Contains(':', StringComparison.Ordinal), "a 'principal' is not TYPE:NAME");

        // Apache Kafka grants nothing for a spelling such as ALTER_CONFIGS.
        bool isMisspelled = (json.Text("operation") + json.Text("permissionType"))
            .Contains('_', StringComparison.Ordinal);
        return isMisspelled && entry.PermissionType != AclNames.Deny ? entry with { Operation = -1 } : entry;
    }
}
