using System.Collections.Immutable;
using System.Text.Json;

namespace Barnabas.ZooKeeper;

/// <summary>The ACLs of one resource pattern, which the path names.</summary>
public sealed record AclZnode(ImmutableArray<AclZnodeEntry> Entries)
{
    /// <summary>Matches nobody, but keeps <c>allow.everyone.if.no.acl.found</c> from opening the resource.</summary>
    private static readonly AclZnodeEntry Placeholder =
        new("Malformed:entry", "*", AclNames.Operations.NumberOf("All"), AclNames.Deny);

    public static Decoded<AclZnode> Decode(string path, byte[]? data) => Decode(path, data, static entry =>
    {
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
        Decoded<AclZnode> known = Decode(
            path,
            ZnodeJson.FirstValue(data, out bool isWhole),
            static entry => entry is { Operation: >= 0, PermissionType: >= 0 } ? entry : Placeholder);
        return isWhole || data is null or []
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

    private static Decoded<AclZnode> Decode(string path, byte[]? data, Func<AclZnodeEntry, AclZnodeEntry> check) =>
        data is null or []
            ? new(new AclZnode([]), null)
            : ZnodeJson.Decode(path, data, json =>
            {
                var acls = new AclZnode([.. json.Items("acls").Select(Read).Select(check).Distinct()]);
                ZnodeJson.Require(json.Int("version") == 1, "'version' is not 1");
                return acls;
            });

    private static AclZnodeEntry Read(JsonElement json)
    {
        var entry = new AclZnodeEntry(
            json.Text("principal"),
            json.Text("host"),
            AclNames.Operations.NumberOf(json.Text("operation")),
            AclNames.Permissions.NumberOf(json.Text("permissionType")));
        ZnodeJson.Require(entry.Principal.Contains(':', StringComparison.Ordinal), "a 'principal' is not TYPE:NAME");

        // Apache Kafka grants nothing for a spelling such as ALTER_CONFIGS.
        bool isMisspelled = json.Text("operation").Contains('_', StringComparison.Ordinal);
        return isMisspelled && entry.PermissionType != AclNames.Deny ? entry with { Operation = -1 } : entry;
    }
}
