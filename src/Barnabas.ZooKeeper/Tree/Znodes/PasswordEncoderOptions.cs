using Barnabas.Configuration;

namespace Barnabas.ZooKeeper;

/// <summary>The <c>password.encoder.*</c> settings. Not a record, so that printing it shows no secret.</summary>
public sealed class PasswordEncoderOptions
{
    public string? Secret { get; init; }

    /// <summary>Tried when <see cref="Secret"/> does not decrypt a password.</summary>
    public string? OldSecret { get; init; }

    /// <summary>Null is PBKDF2WithHmacSHA512.</summary>
    public string? KeyFactoryAlgorithm { get; init; }

    public string CipherAlgorithm { get; init; } = "AES/CBC/PKCS5Padding";

    /// <summary>In bits.</summary>
    public int KeyLength { get; init; } = 128;

    public int Iterations { get; init; } = 4096;

    public static PasswordEncoderOptions From(ConfigValues values) => new()
    {
        Secret = ZooKeeperKeys.PasswordEncoderSecret.In(values),
        OldSecret = ZooKeeperKeys.PasswordEncoderOldSecret.In(values),
        KeyFactoryAlgorithm = ZooKeeperKeys.PasswordEncoderKeyFactoryAlgorithm.In(values),
        CipherAlgorithm = ZooKeeperKeys.PasswordEncoderCipherAlgorithm.In(values),
        KeyLength = ZooKeeperKeys.PasswordEncoderKeyLength.In(values),
        Iterations = ZooKeeperKeys.PasswordEncoderIterations.In(values),
    };
}
