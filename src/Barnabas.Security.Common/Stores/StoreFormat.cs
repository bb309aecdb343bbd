namespace Barnabas.Security;

internal enum StoreFormat
{
    Pem,

    /// <summary>A single certificate.</summary>
    Der,

    Pkcs12,
    Jks,
}
