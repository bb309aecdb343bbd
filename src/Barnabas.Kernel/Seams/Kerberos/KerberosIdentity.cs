using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>Whose Kerberos credentials are used, and where they are. Null means the default of the library.</summary>
/// <param name="Keytab">The path of a file with the keys of the principal.</param>
/// <param name="TicketCache">Tickets that another program keeps valid.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KerberosIdentity(string? Principal, string? Keytab, string? TicketCache = null)
{
    /// <summary>Whether the cache is used if a login with the keytab fails. Otherwise only one of them is.</summary>
    public bool FallsBackToCache { get; init; }
}
