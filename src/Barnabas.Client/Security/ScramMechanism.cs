namespace Barnabas.Client;

/// <summary>A SCRAM mechanism (RFC 5802); the values are those of the protocol.</summary>
public enum ScramMechanism : sbyte
{
    /// <summary>SCRAM-SHA-256.</summary>
    Sha256 = 1,

    /// <summary>SCRAM-SHA-512.</summary>
    Sha512 = 2,
}
