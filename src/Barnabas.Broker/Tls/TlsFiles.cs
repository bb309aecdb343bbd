using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>
/// The settings of a link with the content of its files at one moment. Throws <see cref="TlsException"/>, whose message
/// names the key.
/// </summary>
internal sealed class TlsFiles
{
    private readonly TlsValues _values;
    private readonly byte[]? _keyStore;
    private readonly byte[]? _trustStore;

    /// <summary>Blocks on the disk.</summary>
    public TlsFiles(TlsValues values, IDisk disk)
    {
        _values = values;
        _keyStore = Read(TlsKeys.KeyStoreLocation, disk);
        _trustStore = Read(TlsKeys.TrustStoreLocation, disk);
        // By content, because a file that is replaced through a link may keep its time.
        IEnumerable<string?> parts = values.Texts()
            .Select(static text => text ?? "\n")
            .Append(Convert.ToHexString(SHA256.HashData(_keyStore ?? [])))
            .Append(Convert.ToHexString(SHA256.HashData(_trustStore ?? [])));
        Fingerprint = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))));
    }

    /// <summary>Differs if a value or a file does.</summary>
    public string Fingerprint { get; }

    /// <summary>Set by <see cref="Parse"/> if dynamic mapping rules are invalid, and so name no user.</summary>
    public string? RulesProblem { get; private set; }

    /// <summary>Set by <see cref="Parse"/> if it skips certificates of the trust store. Names them.</summary>
    public string? TrustProblem { get; private set; }

    /// <summary>The parameters for accepted connections; outgoing ones differ only in their side.</summary>
    public TlsParameters Parse()
    {
        foreach ((string _, string message) in _values.Problems())
        {
            throw new TlsException(message);
        }

        CertifiedKey? own = ParseKey();
        return new TlsParameters
        {
            IsServer = true,
            Certificate = own?.Certificate,
            Chain = own?.Chain ?? [],
            Trusted = ParseTrust(),
            Protocols = _values.Protocols,
            CipherSuites = _values.CipherSuites,
            ClientAuth = _values.ClientAuth,
            ChecksHostName = _values.ChecksHostName,
            MapUser = _values.Link.NamesUsers ? ParseRules() : null,
        };
    }

    private byte[]? Read(ConfigKey location, IDisk disk)
    {
        if (_values[location] is not { } path)
        {
            return null;
        }

        try
        {
            path = Path.GetFullPath(path);
            if (!disk.FileExists(path))
            {
                throw Problem(location, disk.DirectoryExists(path) ? "is a directory" : "does not exist");
            }

            using IDiskFile file = disk.Open(path, FileOpening.Read);
            byte[] bytes = file.Length is <= StoreFile.BytesMax and var length
                ? new byte[length]
                : throw Problem(location, $"is larger than {StoreFile.BytesMax} bytes");
            return bytes[..file.Read(bytes, 0)];
        }
        catch (Exception failure) when (failure is DiskException or ArgumentException)
        {
            throw Problem(location, $"cannot be read: {failure.Message}");
        }
    }

    private CertifiedKey? ParseKey()
    {
        string? password = _values[TlsKeys.KeyStorePassword];
        string? keyPassword = _values[TlsKeys.KeyPassword];
        if (_values[TlsKeys.PrivateKey] is { } key && _values[TlsKeys.CertificateChain] is { } chain)
        {
            return Guard(TlsKeys.PrivateKey, () => KeyStore.FromPem(chain, key, keyPassword));
        }

        return _keyStore is null
            ? null
            : Guard(TlsKeys.KeyStoreLocation, () => KeyStore.Read(_keyStore, password, keyPassword));
    }

    private X509Certificate2[]? ParseTrust()
    {
        ConfigKey key = _trustStore is null ? TlsKeys.TrustedCertificates : TlsKeys.TrustStoreLocation;
        if (_values[key] is not { } text)
        {
            return null;
        }

        X509Certificate2Collection trusted = Guard(key, () => _trustStore is null
            ? TrustStore.FromPem(text)
            : TrustStore.Read(_trustStore, _values[TlsKeys.TrustStorePassword]));
        if (trusted.Count > 0 && _values.ClientAuth != TlsClientAuth.None)
        {
            byte[] bytes = _trustStore ?? Encoding.UTF8.GetBytes(text);
            if (Guard(key, () => TrustStore.IsUnmarked(bytes, _values[TlsKeys.TrustStorePassword])))
            {
                throw Problem(
                    key,
                    "marks no certificate as trusted, so Apache Kafka admits no client with it. Use a PEM file, or "
                        + "create the store with keytool -importcert");
            }

            // It finds none in a binary store, nor in text with which Apache Kafka does not start.
            KafkaPemScanner scanner = new(Encoding.UTF8.GetString(bytes));
            if (scanner.FindsAny || Guard(key, () => TrustStore.IsAmbiguous(bytes)))
            {
                return KeepThoseOfKafka(key, trusted, scanner);
            }
        }

        return trusted.Count > 0 ? [.. trusted] : throw Problem(key, "contains no certificate");
    }

    /// <summary>An authority that had no effect in Apache Kafka must not begin to admit clients.</summary>
    private X509Certificate2[] KeepThoseOfKafka(ConfigKey key, X509Certificate2Collection all, KafkaPemScanner scanner)
    {
        const string Remedy = "Put a line break after each BEGIN and END marker (\\n in a properties file), and remove "
            + "the certificates that must not be trusted";
        X509Certificate2[] kept = [.. all.Where(scanner.Finds)];
        if (kept.Length == 0)
        {
            throw Problem(key, $"has no CERTIFICATE block that Apache Kafka reads. {Remedy}");
        }

        if (kept.Length < all.Count)
        {
            string skipped = string.Join(", ", all.Where(certificate => !scanner.Finds(certificate))
                .Select(static certificate => $"'{certificate.Subject}' (serial {certificate.SerialNumber})"));
            TrustProblem = $"{Describe(key)} lacks line breaks, so these certificates are skipped, as in Apache Kafka: "
                + $"{skipped}. {Remedy}";
        }

        return kept;
    }

    private Func<X500DistinguishedName, string?> ParseRules()
    {
        string name = _values.NameOf(TlsKeys.MappingRules);
        try
        {
            return new PrincipalMapper(_values[TlsKeys.MappingRules] ?? (string)TlsKeys.MappingRules.Default!).UserOf;
        }
        catch (FormatException failure) when (_values.Inherited.ContainsKey(name))
        {
            // The rules of the file would name other users, and the other dynamic values must apply.
            RulesProblem = $"{name}: {failure.Message}";
            return static _ => null;
        }
        catch (FormatException failure)
        {
            throw new TlsException($"{name}: {failure.Message}");
        }
    }

    private T Guard<T>(ConfigKey key, Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (Exception failure) when (failure is StoreException or CryptographicException)
        {
            throw Problem(key, failure is StoreException ? failure.Message : "is damaged");
        }
    }

    private TlsException Problem(ConfigKey key, string predicate) => new($"{Describe(key)} {predicate}");

    private string Describe(ConfigKey key) => $"{_values.NameOf(key)}{(key.IsSensitive ? "" : $"={_values[key]}")}";
}
