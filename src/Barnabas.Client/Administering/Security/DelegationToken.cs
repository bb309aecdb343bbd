namespace Barnabas.Client;

/// <summary>A delegation token, with which clients authenticate as its owner (KIP-48).</summary>
/// <param name="TokenId">The token id, used as the SCRAM user name.</param>
/// <param name="Hmac">The HMAC of the token. Encoded as base64 it is the SCRAM password.</param>
/// <param name="Owner">The principal that owns the token, such as <c>User:alice</c>.</param>
/// <param name="IssuedMs">When the token was issued, in milliseconds since 1970.</param>
/// <param name="ExpiresMs">When the token expires unless it is renewed, in milliseconds since 1970.</param>
/// <param name="MaxMs">The time beyond which the token cannot be renewed, in milliseconds since 1970.</param>
/// <param name="Renewers">The principals besides the owner that may renew the token.</param>
public sealed record DelegationToken(
    string TokenId,
    ReadOnlyMemory<byte> Hmac,
    string Owner,
    long IssuedMs,
    long ExpiresMs,
    long MaxMs,
    IReadOnlyList<string> Renewers)
{
    /// <summary>The principal that has created the token; the owner, if the broker does not report it.</summary>
    internal string Requester { get; init; } = Owner;

    internal DelegationToken RequestedBy(string type, string name) =>
        type.Length == 0 ? this : this with { Requester = $"{type}:{name}" };
}
