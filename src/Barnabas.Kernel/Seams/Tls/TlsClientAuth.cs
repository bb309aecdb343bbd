namespace Barnabas.Kernel;

/// <summary><c>ssl.client.auth</c>.</summary>
public enum TlsClientAuth
{
    None,

    /// <summary>A client may send no certificate. One that it sends must be valid.</summary>
    Requested,

    Required,
}
