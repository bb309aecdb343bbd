using System.Globalization;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>
/// Finds JVM options with which Apache Kafka would refuse clients that this node admits. Each method returns the reason
/// not to start, or null, and may block on a file.
/// </summary>
internal static class JvmRestrictions
{
    private const string SecurityFile = "java.security.properties";
    private const string SecurityManager = "java.security.manager";
    private const int FileBytesMax = 1 << 20;
    private const int DefaultHandshakeBytes = 32768;

    /// <summary>Prefixes of the security properties that refuse no client by themselves.</summary>
    private static readonly string[] Harmless =
        ["networkaddress.", "securerandom.", "keystore.", "ocsp.", "krb5.kdc.", "jdk.jar.", "jdk.xml."];

    private static readonly string[] OnlyForTls = ["jdk.tls.", "jdk.certpath.", "ssl."];

    /// <summary>Entries of Java's lists of disabled algorithms that hold here anyway, without blanks.</summary>
    private static readonly string[] AlwaysDisabled =
    [
        "SSLv2Hello", "SSLv3", "TLSv1", "TLSv1.1", "DTLSv1.0", "RC4", "DES", "3DES_EDE_CBC", "anon", "NULL", "ECDH",
        "MD2", "MD5", "MD5withRSA", "DSA", "RSAkeySize<1024", "DSAkeySize<1024", "DHkeySize<1024", "ECkeySize<224",
    ];

    public static string? OfSasl(JavaSettings java) => OfProcess(java, [.. Harmless, .. OnlyForTls]);

    public static string? OfTls(JavaSettings java, TlsValues values) =>
        OfProcess(java, Harmless) ?? (values.Link.Serves ? OfListener(java, values) : null);

    private static string? OfProcess(JavaSettings java, string[] harmless) => java.Problem
        ?? (java[SecurityManager] is null or "allow" or "disallow"
            ? OfSecurityFile(java, harmless)
            : NotApplied(SecurityManager, "Use a firewall instead"));

    private static string? OfListener(JavaSettings java, TlsValues values)
    {
        const string InPolicy = "Put the restriction into the configuration of OpenSSL";
        const string InAuthority = "Limit the path length in the certificate of the authority";
        bool checksChains = values.ClientAuth != TlsClientAuth.None;
        (string Name, Func<string, bool> Restricts, string Remedy)[] options =
        [
            ("jdk.tls.server.protocols", LimitsProtocols, "Set ssl.enabled.protocols"),
            ("jdk.tls.server.cipherSuites", _ => values.CipherSuites.Count == 0, "Set ssl.cipher.suites"),
            ("jdk.tls.server.SignatureSchemes", static _ => true, InPolicy),
            ("jdk.tls.server.disableExtensions", static _ => true, InPolicy),
            ("jdk.tls.namedGroups", static _ => true, InPolicy),
            ("jdk.tls.allowLegacyMasterSecret", IsFalse, "Set ssl.enabled.protocols=TLSv1.3"),
            ("com.sun.net.ssl.enableECC", IsFalse, InPolicy),
            ("jsse.enableFFDHE", IsFalse, InPolicy),
            ("jdk.tls.maxHandshakeMessageSize", static text => IsBelow(text, DefaultHandshakeBytes), "Do without it"),
            ("jdk.tls.maxCertificateChainLength", LimitsChains, InAuthority),
            ("jdk.tls.server.maxInboundCertificateChainLength", LimitsChains, InAuthority),
        ];
        return options.Where(option => java[option.Name] is { Length: > 0 } text && option.Restricts(text))
            .Select(static option => NotApplied(option.Name, option.Remedy))
            .FirstOrDefault();

        bool LimitsProtocols(string text) => values[TlsKeys.EnabledProtocols] is null
            && !(text.Contains("v1.2", StringComparison.Ordinal) && text.Contains("v1.3", StringComparison.Ordinal));

        bool LimitsChains(string text) => checksChains && IsBelow(text, CertificateRules.ChainLengthMax);
    }

    private static string? OfSecurityFile(JavaSettings java, string[] harmless)
    {
        if (java.PathIn(SecurityFile) is not { } path)
        {
            return null;
        }

        try
        {
            PropertiesFile file = PropertiesFile.Parse(SmallFile.ReadBytes(path, FileBytesMax));
            return file.Problems.Count > 0
                ? $"{path} ({SecurityFile}) is malformed: {file.Problems[0].Message}"
                : file.Entries
                    .Where(entry => !harmless.Any(prefix => entry.Key.StartsWith(prefix, StringComparison.Ordinal))
                        && MayRestrict(entry.Key, entry.Value.Value))
                    .Select(entry => NotApplied(
                        $"{entry.Key} in {path} ({SecurityFile})",
                        "Put restrictions into the ssl.* and sasl.* keys or the configuration of OpenSSL"))
                    .FirstOrDefault();
        }
        catch (IOException failure)
        {
            return $"{path} ({SecurityFile}) may restrict clients, but cannot be read: {failure.Message}";
        }
    }

    private static bool MayRestrict(string key, string value) => key switch
    {
        "jdk.tls.disabledAlgorithms" or "jdk.certpath.disabledAlgorithms" =>
            string.Concat(value.Where(static character => !char.IsWhiteSpace(character)))
                .Split(',', StringSplitOptions.RemoveEmptyEntries)
                .Except(AlwaysDisabled, StringComparer.OrdinalIgnoreCase)
                .Any(),
        "jdk.sasl.disabledMechanisms" => value.Length > 0,
        "crypto.policy" => value.Trim() != "unlimited",
        _ => true,
    };

    private static bool IsFalse(string text) => text.Equals("false", StringComparison.OrdinalIgnoreCase);

    private static bool IsBelow(string text, int limit) =>
        !int.TryParse(text, CultureInfo.InvariantCulture, out int value) || value < limit;

    private static string NotApplied(string setting, string remedy) =>
        $"{setting} is not applied, so clients that Java refuses could be admitted. {remedy}, and remove that setting";
}
