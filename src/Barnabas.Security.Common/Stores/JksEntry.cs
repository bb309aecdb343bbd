namespace Barnabas.Security;

/// <summary>An entry of a JKS store.</summary>
/// <param name="ProtectedKey">Null for a trusted certificate.</param>
/// <param name="Certificates">In DER. The first is that of the key.</param>
internal sealed record JksEntry(byte[]? ProtectedKey, IReadOnlyList<byte[]> Certificates);
