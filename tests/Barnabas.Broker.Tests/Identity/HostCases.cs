using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>The certificate of a server and the host that a client wants. Nothing is resolved or connected.</summary>
internal static class HostCases
{
    private static readonly string[] Addresses = ["127.0.0.1", "127.0.0.2", "::1", "::ffff:127.0.0.1"];

    private static readonly string[] Hosts =
    [
        "node", "node.test", "node.test", "NODE.Test", "node.test.", "a.node.test", "ne.test", "test",
        "b\u00FCcher.test", "xn--bcher-kva.test", "0:0:0:0:0:0:0:1", .. Addresses,
    ];

    private static readonly string[] Names =
    [
        "node", "node.test", "Node.TEST", "node.test.", "a.node.test", "other.test", "node.test\0.other.test",
        " node.test", "xn--bcher-kva.test", "127.0.0.1", "*.0.0.1", "*", "*.", "*.test", "*.test", "*.node.test",
        "*node.test", "n*.test", "n*e.test", "*e.test", "no*ode.test", "xn--*.test", "node.*", "*.*", "a.*.test",
        "*.*.test", "n*d*.test", ".test", "x*.test",
    ];

    public static IdentityCase Next(Random random)
    {
        string host = random.GetItems(Hosts, 1)[0];
        string[] common = random.GetItems(Names, random.Next(3));
        string[] names = random.GetItems(Names, random.Next(4));
        string[] addresses = random.GetItems(Addresses, random.Next(3));
        bool hasUri = random.Next(4) == 0;
        X500DistinguishedNameBuilder subject = new();
        subject.AddOrganizationName("node.test");
        Array.ForEach(common, subject.AddCommonName);

        GeneratedKeys keys = new(random);
        DateTimeOffset end = DateTimeOffset.UtcNow.AddDays(9);
        X509Certificate2 root = keys.Issue(
            new("CN=root"), null, end, static _ => [new X509BasicConstraintsExtension(true, false, 0, true)]);
        X509Certificate2 own = keys.Issue(
            subject.Build(), root, end, _ => [AlternativeNames(names, addresses, hasUri ? $"ssl://{Hosts[1]}" : null)]);
        GeneratedStore trustStore = GeneratedStore.Of(random, new CertifiedKey(root, []));
        GeneratedStore keyStore = GeneratedStore.Of(random, new CertifiedKey(own, []));

        TlsParameters client = new() { IsServer = false, Trusted = trustStore.ReadTrusted() };
        using OpenSslContext direct = new(client);
        using OpenSslContext server =
            new(new TlsParameters { IsServer = true, Certificate = keyStore.ReadKey().Certificate });
        return new IdentityCase(
            "host",
            [.. trustStore.Fields, .. keyStore.Fields, Encoding.UTF8.GetBytes(host)],
            [Verdict(direct), Verdict(new SslStreamContext(client))],
            names.Concat(common).Any(HasUnusualWildcard),
            $"{host} by CN [{string.Join(',', common)}], DNS [{string.Join(',', names)}], "
                + $"IP [{string.Join(',', addresses)}], URI {hasUri}, {trustStore.Type}, {keyStore.Type}");

        string? Verdict(ITlsContext context) => Handshakes.Try(context, server, host, out _) ? host : null;
    }

    /// <summary>Java also allows several stars, and stars after the first label.</summary>
    private static bool HasUnusualWildcard(string name) => name is "a.*.test" or "*.*.test" or "n*d*.test";

    /// <summary>By hand, because the builder of .NET refuses or normalizes some of the names.</summary>
    private static X509Extension? AlternativeNames(string[] names, string[] addresses, string? uri)
    {
        (int Tag, byte[] Value)[] all =
        [
            .. names.Select(static name => (2, Encoding.ASCII.GetBytes(name))),
            .. addresses.Select(static address => (7, IPAddress.Parse(address).GetAddressBytes())),
            .. new[] { uri }.OfType<string>().Select(static text => (6, Encoding.ASCII.GetBytes(text))),
        ];
        AsnWriter writer = new(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            Array.ForEach(all, entry => writer.WriteOctetString(entry.Value, new(TagClass.ContextSpecific, entry.Tag)));
        }

        return all.Length == 0 ? null : new X509Extension("2.5.29.17", writer.Encode(), critical: false);
    }
}
