using System.Net;
using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>Warns of ACLs that a cluster accepts although they will not do what they seem to.</summary>
internal static class AclMistakes
{
    public static void Warn(List<AclChange> changes, Messages messages)
    {
        foreach (string mistake in changes.SelectMany(static change => change.Acls).SelectMany(Find))
        {
            messages.WarningOnce(mistake);
        }
    }

    private static IEnumerable<string> Find(AclBinding acl)
    {
        if (acl.ResourceName.Contains('*', StringComparison.Ordinal)
            && (acl.ResourceName != "*" || acl.PatternType == AclPatternType.Prefixed))
        {
            yield return $"The * in '{acl.ResourceName}' is an ordinary character: it is a wildcard only as a whole "
                + "literal name. For a prefix, leave it out and use --resource-pattern-type prefixed.";
        }

        if (acl.Principal.Contains('*', StringComparison.Ordinal) && acl.Principal != "User:*")
        {
            yield return $"The * in '{acl.Principal}' is an ordinary character: only User:* is a wildcard.";
        }

        if (!acl.Principal.StartsWith("User:", StringComparison.Ordinal)
            && !acl.Principal.StartsWith("Group:", StringComparison.Ordinal))
        {
            yield return $"'{acl.Principal}' matches no client of Barnabas: principals begin with User: or Group:, in "
                + "this spelling.";
        }

        if (acl.Host != "*" && !IPAddress.TryParse(acl.Host.Split('/')[0], out _))
        {
            yield return $"The host '{acl.Host}' matches no client: ACLs compare IP addresses, not host names.";
        }
    }
}
