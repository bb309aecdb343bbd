using System.Security.Cryptography;
using System.Text;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Selects the stored changes that take access away. They are safe to apply without knowing whether the tree or the
/// image is newer: afterwards the broker admits only those whom both admit.
/// </summary>
internal static class Revocations
{
    private const string PlaceholderPrincipal = "Unannounced:entry";
    private const sbyte Deny = (sbyte)AclPermissionType.Deny;

    /// <param name="differences">The records that would make the image equal to the tree.</param>
    /// <param name="allowsWithoutAcls"><c>allow.everyone.if.no.acl.found</c>.</param>
    public static List<(string Path, IRecordMessage Record)> Among(
        IEnumerable<(string Path, IRecordMessage Record)> differences, MetadataImage image, bool allowsWithoutAcls)
    {
        ILookup<string?, AccessControlEntryRecord> inForce = image.Acls.Values.ToLookup(EntityPaths.Of);
        List<(string Path, IRecordMessage Record)> revocations = [];
        foreach (IGrouping<string, IRecordMessage> entity in
            differences.GroupBy(static found => found.Path, static found => found.Record))
        {
            List<IRecordMessage> records =
                [.. entity.Select(record => RevocationIn(record, image)).OfType<IRecordMessage>()];
            AccessControlEntryRecord[] acls = [.. inForce[entity.Key]];
            bool leavesNoAcl = !records.Exists(static record => record is AccessControlEntryRecord)
                && records.Count == acls.Length;
            if (allowsWithoutAcls
                && leavesNoAcl
                && acls.Concat(entity.OfType<AccessControlEntryRecord>()).FirstOrDefault() is { } acl)
            {
                records.Add(Placeholder(entity.Key, acl));
            }

            revocations.AddRange(records.Select(record => (entity.Key, record)));
        }

        return revocations;
    }

    /// <summary>Of a changed password, neither version is known to be the current one.</summary>
    private static IRecordMessage? RevocationIn(IRecordMessage record, MetadataImage image) => record switch
    {
        AccessControlEntryRecord { PermissionType: Deny } => record,
        RemoveAccessControlEntryRecord removed when image.Acls[removed.Id].PermissionType != Deny => record,
        RemoveUserScramCredentialRecord or RemoveDelegationTokenRecord => record,
        UserScramCredentialRecord stored
            when image.ScramCredentials.ContainsKey(new ScramCredentialKey(stored.Mechanism, stored.Name)) =>
            new RemoveUserScramCredentialRecord { Name = stored.Name, Mechanism = stored.Mechanism },
        DelegationTokenRecord stored
            when stored.ExpirationTimestamp
                < image.DelegationTokens.GetValueOrDefault(stored.TokenId)?.ExpirationTimestamp => record,
        _ => null,
    };

    /// <summary>Matches nobody, but keeps the resource closed until its znode is read again.</summary>
    private static AccessControlEntryRecord Placeholder(string path, AccessControlEntryRecord ofResource) => new()
    {
        Id = Uuid.Read(SHA256.HashData(Encoding.UTF8.GetBytes($"{path}\0{PlaceholderPrincipal}"))),
        ResourceType = ofResource.ResourceType,
        PatternType = ofResource.PatternType,
        ResourceName = ofResource.ResourceName,
        Principal = PlaceholderPrincipal,
        Host = "*",
        Operation = ofResource.Operation,
        PermissionType = Deny,
    };
}
