using System.Collections.Immutable;
using System.Text.Json;

namespace Barnabas.ZooKeeper;

/// <summary>The ACLs of one resource pattern, which the path names.</summary>
public sealed record AclZnode(ImmutableArray<AclZnodeEntry> Entries)
{
    public static Decoded<AclZnode> Decode(string path, byte[]? data) => data is null or []
        ? new(new AclZnode([]), null)
        : ZnodeJson.Decode(path, data, static json =>
        {
            var acls = new AclZnode([.. json.Items("acls").Select(Read).Distinct()]);
            ZnodeJson.Require(json.Int("version") == 1, "'version' is not 1");
            return acls;
        });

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

    private static AclZnodeEntry Read(JsonElement json)
    {
        var entry = new AclZnodeEntry(
            json.Text("principal"),
            json.Text("host"),
            AclNames.Operations.NumberOf(json.Text("operation")),
            AclNames.Permissions.NumberOf(json.Text("permissionType")));
        ZnodeJson.Require(entry.Principal.Contains(':', StringComparison.Ordinal), "a 'principal' is not TYPE:NAME");
        ZnodeJson.Require(entry.Operation >= 0, "an 'operation' is unknown");
        ZnodeJson.Require(entry.PermissionType >= 0, "a 'permissionType' is neither Allow nor Deny");
        return entry;
    }
}
