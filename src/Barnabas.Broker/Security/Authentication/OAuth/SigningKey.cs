using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

using Microsoft.IdentityModel.Tokens;

namespace Barnabas.Broker;

/// <summary>A key of an identity provider for signatures (RFC 7517). Immutable.</summary>
internal sealed class SigningKey
{
    public const int RsaBitsMin = 2048;

    private readonly string? _type;
    private readonly string? _id;
    private readonly string? _curve;
    private readonly string? _algorithm;
    private readonly string? _sha1Thumbprint;
    private readonly string? _sha256Thumbprint;

    [SuppressMessage("Security", "CA5350", Justification = "The format prescribes SHA-1, and it only selects a key.")]
    private SigningKey(JwtObject key)
    {
        (_type, _id, _curve, _algorithm) = (key.Text("kty"), key.Text("kid"), key.Text("crv"), key.Text("alg"));
        JsonWebKey numbers = _type == "RSA"
            ? new() { Kty = _type, N = key.Text("n"), E = key.Text("e") }
            : new() { Kty = _type, Crv = _curve, X = key.Text("x"), Y = key.Text("y") };
        SecurityKey value = new JsonWebKeySet { Keys = { numbers } }.GetSigningKeys().FirstOrDefault()
            ?? throw new FormatException();
        Value = _type == "EC" || value.KeySize >= RsaBitsMin ? value : null;
        (_sha1Thumbprint, _sha256Thumbprint) = (key.Text("x5t"), key.Text("x5t#S256"));
        if (key.Texts("x5c") is [var first, ..])
        {
            using X509Certificate2 certificate = LoadCertificate(first);
            if (!Certifies(certificate, numbers))
            {
                throw new FormatException();
            }

            _sha1Thumbprint ??= Base64Url.EncodeToString(SHA1.HashData(certificate.RawData));
            _sha256Thumbprint ??= Base64Url.EncodeToString(SHA256.HashData(certificate.RawData));
        }
    }

    /// <summary>Null if the key is too short.</summary>
    public SecurityKey? Value { get; }

    /// <summary>Null if the key is for another purpose, of another type, or malformed.</summary>
    public static SigningKey? Parse(JsonElement json)
    {
        try
        {
            JwtObject key = new(json);
            return key.Text("kty") is "RSA" or "EC" && key.Text("use") is null or "sig"
                && (!key.Has("key_ops")
                    || key["key_ops"].EnumerateArray().Any(static element => element.ValueEquals("verify")))
                && HasValidExtras(json)
                ? new SigningKey(key)
                : null;
        }
        catch (Exception error) when (error is ArgumentException or FormatException or InvalidOperationException
            or CryptographicException)
        {
            return null;
        }
    }

    public bool Fits(JwtHeader header) =>
        _type == header.KeyType && (header.Curve is null || header.Curve == _curve)
        && (header.KeyId is null || header.KeyId == _id)
        && Agree(_algorithm, header.Algorithm)
        && Agree(_sha1Thumbprint, header.Sha1Thumbprint) && Agree(_sha256Thumbprint, header.Sha256Thumbprint);

    /// <summary>Apache Kafka also parses the members that no signature needs, and skips the key if it fails.</summary>
    private static bool HasValidExtras(JsonElement json)
    {
        JwtObject key = new(json);
        foreach (string certificate in key.Texts("x5c").Skip(1))
        {
            LoadCertificate(certificate).Dispose();
        }

        string[] privateNumbers = !json.TryGetProperty("d", out _) ? []
            : key.Text("kty") == "RSA" && json.TryGetProperty("p", out _) ? ["d", "p", "q", "dp", "dq", "qi"]
            : ["d"];
        return (!json.TryGetProperty("x5c", out JsonElement chain) || chain.ValueKind == JsonValueKind.Array)
            && key["x5u"].ValueKind is JsonValueKind.Undefined or JsonValueKind.String
            && Array.TrueForAll(privateNumbers, name => key.Text(name) is not null);
    }

    /// <summary>Like Apache Kafka, accepts both alphabets of base64, with or without padding.</summary>
    private static X509Certificate2 LoadCertificate(string text)
    {
        string digits = string.Concat(text.Split()).TrimEnd('=').Replace('-', '+').Replace('_', '/');
        return X509CertificateLoader.LoadCertificate(
            Convert.FromBase64String(digits.PadRight((digits.Length + 3) / 4 * 4, '=')));
    }

    private static bool Certifies(X509Certificate2 certificate, JsonWebKey key)
    {
        using RSA? rsa = certificate.GetRSAPublicKey();
        if (rsa?.ExportParameters(includePrivateParameters: false) is { } numbers)
        {
            return Same(numbers.Modulus, key.N) && Same(numbers.Exponent, key.E);
        }

        using ECDsa? curve = certificate.PublicKey.GetECDsaPublicKey();
        return curve?.ExportParameters(includePrivateParameters: false).Q is { } point
            && Same(point.X, key.X) && Same(point.Y, key.Y);

        static bool Same(ReadOnlySpan<byte> number, string? text) => text is not null
            && number.TrimStart((byte)0).SequenceEqual(Base64UrlEncoder.DecodeBytes(text).AsSpan().TrimStart((byte)0));
    }

    private static bool Agree(string? one, string? other) => one is null || other is null || one == other;
}
