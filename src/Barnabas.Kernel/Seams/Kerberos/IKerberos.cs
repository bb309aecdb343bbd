using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// The Kerberos library of the system. Thread-safe. Its methods block on files and on the KDC, and throw
/// <see cref="KerberosException"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IKerberos
{
    /// <summary>Has the library read this file instead of <c>/etc/krb5.conf</c>. Before any other call.</summary>
    void UseConfiguration(string path);

    /// <summary>The realm of names without one; empty if none is configured.</summary>
    string FindDefaultRealm();

    /// <summary>Begins a context that accepts the ticket of a client.</summary>
    IKerberosContext Accept(KerberosIdentity identity);

    /// <summary>Begins a context that logs in to <c>service/host</c>. Gets and renews tickets as needed.</summary>
    IKerberosContext Initiate(KerberosIdentity identity, string service, string host);
}
