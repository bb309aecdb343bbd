using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary><c>ssl.client.auth</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum TlsClientAuth
{
    None,

    /// <summary>A client may send no certificate. One that it sends must be valid.</summary>
    Requested,

    Required,
}
