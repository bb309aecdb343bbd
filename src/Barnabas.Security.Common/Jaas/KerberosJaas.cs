using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Security;

/// <summary>Reads the options of Java's <c>Krb5LoginModule</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class KerberosJaas
{
    private const string FileType = "FILE:";

    /// <param name="option">Returns the value of an option; null if it is not set.</param>
    public static KerberosIdentity IdentityOf(Func<string, string?> option)
    {
        bool usesCache = Flag(option("useTicketCache")) == true;
        bool isCacheOnly = Flag(option("useKeyTab")) == false;
        return new(
            option("principal") is { } principal and not ("" or "*") ? principal : null,
            isCacheOnly ? null : PathOf(option("keyTab")),
            PathOf(option("ticketCache")))
        {
            FallsBackToCache = usesCache,
        };
    }

    /// <summary>Removes the type that may precede the path of a keytab or a cache.</summary>
    public static string? PathOf(string? name) =>
        name?.StartsWith(FileType, StringComparison.OrdinalIgnoreCase) == true ? name[FileType.Length..] : name;

    private static bool? Flag(string? value) => value?.Equals("true", StringComparison.OrdinalIgnoreCase);
}
