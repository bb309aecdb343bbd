using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>Trust stores and key stores of clients, which go through a handshake with each TLS library.</summary>
internal sealed class ChainCases(Random random)
{
    private const string Client = "1.3.6.1.5.5.7.3.2";

    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;
    private static readonly CertifiedKey Node =
        CertificateAuthority.Create("CN=nodes", Now.AddDays(-1), Now.AddDays(9))
            .Issue("CN=node", Now.AddDays(-1), Now.AddDays(9));

    private readonly List<string> _steps = [];
    private readonly GeneratedKeys _keys = new(random);
    private readonly bool _hasKeyIds = random.Next(2) == 0;

    public IdentityCase Next()
    {
        // Two hierarchies with the same names.
        X509Certificate2[] roots = [Issue(new("CN=root"), null, true), Issue(new("CN=root"), null, true)];
        X509Certificate2[] issuers = [.. roots.Select(root => Issue(new("CN=issuer"), root, true))];
        X509Certificate2[] above = random.Next(3) == 0 ? [roots[0]] : [issuers[0], roots[0]];
        X509Certificate2 own = Issue(Subject(), above[0], false);
        X509Certificate2[] sent = above[..random.Next(above.Length + 1)];
        X509Certificate2[] marked = [.. roots.Concat(issuers).Where(_ => random.Next(2) == 0)];
        random.Shuffle(marked);
        // The root is also in the chain of the store's key, where it does not count, except in PEM.
        GeneratedStore trustStore = GeneratedStore.Of(random, Node with { Chain = [roots[0]] }, marked);
        GeneratedStore keyStore = GeneratedStore.Of(random, new CertifiedKey(own, sent));
        X509Certificate2[] trusted = trustStore.ReadTrusted();
        CertifiedKey read = keyStore.ReadKey();
        TlsParameters server = new()
        {
            IsServer = true,
            Certificate = Node.Certificate,
            Trusted = trusted,
            ClientAuth = TlsClientAuth.Required,
        };
        using OpenSslContext client = new(new TlsParameters
        {
            IsServer = false,
            Certificate = read.Certificate,
            Chain = read.Chain,
            Trusted = [Node.Certificate],
            ChecksHostName = false,
        });
        using OpenSslContext direct = new(server);
        return new IdentityCase(
            "chain",
            [.. trustStore.Fields, .. keyStore.Fields],
            [UserOf(client, direct), UserOf(client, new SslStreamContext(server))],
            // Java ignores the dates and the extensions of a trusted certificate.
            trusted.Any(static candidate => candidate.NotAfter < Now || candidate.Extensions.Any(static extension =>
                extension is X509BasicConstraintsExtension { HasPathLengthConstraint: true }
                    or { Oid.Value: "1.2.3.4", Critical: true })),
            $"{string.Join("; ", _steps)}; key ids {_hasKeyIds}; sends {sent.Length} of {above.Length} "
                + $"from {keyStore.Type}; {trustStore.Type} trusts "
                + string.Join(',', marked.Select(candidate => Array.IndexOf([.. roots, .. issuers], candidate))));
    }

    private static string? UserOf(OpenSslContext client, ITlsContext server) =>
        Handshakes.Try(client, server, "node", out X500DistinguishedName? subject)
            ? new PrincipalMapper("DEFAULT").UserOf(subject!)
            : null;

    private X500DistinguishedName Subject()
    {
        X500DistinguishedNameBuilder name = new();
        for (int count = random.Next(1, 4); count > 0; count--)
        {
            name.Add(
                $"2.5.4.{random.GetItems<int>([3, 4, 7, 9, 10, 11], 1)[0]}",
                new string(random.GetItems<char>("ab ,=+#;<\"\\\r\n\0\u00E4\u00A0", random.Next(1, 5))),
                // Not BMPString, which Java 17 prints as bytes and Java 25 decodes, as we do.
                UniversalTagNumber.UTF8String);
        }

        return name.Build();
    }

    private X509Certificate2 Issue(X500DistinguishedName subject, X509Certificate2? issuer, bool isAuthority)
    {
        int oddity = random.Next(isAuthority ? 40 : 20);
        X509Certificate2 issued = _keys.Issue(subject, issuer, Now.AddDays(oddity == 11 ? -2 : 9), key =>
        [
            oddity == 0 ? null : new X509BasicConstraintsExtension(isAuthority && oddity != 1, oddity == 2, 0, true),
            new X509KeyUsageExtension(
                oddity == 3 ? X509KeyUsageFlags.KeyAgreement | X509KeyUsageFlags.NonRepudiation
                : isAuthority ? X509KeyUsageFlags.KeyCertSign : X509KeyUsageFlags.DigitalSignature,
                critical: true),
            oddity switch
            {
                4 => new X509EnhancedKeyUsageExtension([new Oid("2.5.29.37.0")], false),
                5 => new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], false),
                6 => new X509EnhancedKeyUsageExtension([new Oid(Client)], true),
                7 or 8 => new X509Extension("1.2.3.4", [0x05, 0x00], critical: oddity == 7),
                // The Netscape type of a server, and a policy that is required at once.
                9 => new X509Extension("2.16.840.1.113730.1.1", [0x03, 0x02, 0x06, 0x40], false),
                10 when isAuthority => new X509Extension("2.5.29.36", [0x30, 0x03, 0x80, 0x01, 0x00], true),
                _ => null,
            },
            _hasKeyIds ? new X509SubjectKeyIdentifierExtension(key, false) : null,
            _hasKeyIds && issuer is not null
                ? X509AuthorityKeyIdentifierExtension.CreateFromCertificate(issuer, true, false)
                : null,
        ]);
        _steps.Add($"{subject.Name} {oddity} {issued.PublicKey.Oid.FriendlyName} {issued.SignatureAlgorithm.Value}");
        return issued;
    }
}
