using System.CommandLine;
using Barnabas.Client;
using Barnabas.Configuration;
using Barnabas.Platform;
using Barnabas.Security;

namespace Barnabas.Cli;

/// <summary>
/// The client properties of a command: from a profile, a file, single properties, and the command's own options, in
/// increasing precedence.
/// </summary>
internal sealed class ClientProperties(Messages messages)
{
    private const string Bootstrap = "bootstrap.servers";
    private const string BootstrapControllers = "bootstrap.controllers";

    /// <summary>One for the process, because the library keeps its tickets for the process.</summary>
    private static readonly Lazy<SystemKerberos> Kerberos = new(static () =>
    {
        SystemKerberos library = new();
        if (JavaSettings.OfTool()["java.security.krb5.conf"] is { Length: > 0 } path)
        {
            library.UseConfiguration(path);
        }

        return library;
    });

    /// <summary>The properties whose values clients send as names.</summary>
    private static readonly string[] SentNames =
        ["client.id", "client.rack", "group.id", "group.instance.id", "group.remote.assignor", "transactional.id"];

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    // The file that each property comes from, unless it was given on the command line as well.
    private readonly Dictionary<string, FileInfo> _files = new(StringComparer.Ordinal);

    private FileInfo? _configFile;

    public IReadOnlyDictionary<string, string> Values => _values;

    public void AddFile(FileInfo? file)
    {
        if (file is null)
        {
            return;
        }

        _configFile = file;
        foreach ((string key, PropertyEntry entry) in InputFile.ReadEntries(file, messages))
        {
            _values[key] = entry.Value;
            _files[key] = file;
        }
    }

    /// <summary>Adds the TLS and SASL properties in a node's file, if it has the client's security.protocol.</summary>
    public void AddLoginOfNode(FileInfo file)
    {
        const string Protocol = "security.protocol";
        PropertiesFile node = InputFile.ReadProperties(file);
        if (!node.Entries.ContainsKey(Protocol))
        {
            return;
        }

        foreach ((string key, PropertyEntry entry) in node.Entries)
        {
            if (key == Protocol || (key.Split('.')[0] is "ssl" or "sasl" && IsKnown(key, entry.Value)))
            {
                _values[key] = entry.Value;
                _files[key] = file;
            }
        }
    }

    public void AddPairs(IEnumerable<string>? pairs)
    {
        foreach ((string key, string value) in Pairs(pairs))
        {
            Set(key, value);
        }
    }

    public void Set(string key, string value)
    {
        _values[key] = value;
        _files.Remove(key);
    }

    private void Remove(string key)
    {
        _values.Remove(key);
        _files.Remove(key);
    }

    /// <summary>True if the client connects to controllers.</summary>
    public bool UsesControllers => _values.ContainsKey(BootstrapControllers);

    /// <summary>Sets a default of the command, unless the property is already set.</summary>
    public void SetIfAbsent(string key, string value) => _values.TryAdd(key, value);

    /// <summary>
    /// Sets the brokers or the controllers to connect to first; an option wins over what a file says. Adds the
    /// properties of the profile, if one applies.
    /// </summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="brokers">The option with brokers.</param>
    /// <param name="controllers">The option with controllers; null for a command that needs brokers.</param>
    /// <exception cref="CommandFailure">Both options are given, or the profile cannot be read.</exception>
    public void SetBootstrap(ParseResult parsed, Option<string> brokers, Option<string?>? controllers = null)
    {
        bool hasAddress = parsed.IsGiven(brokers) || (controllers is not null && parsed.IsGiven(controllers))
            || _values.ContainsKey(Bootstrap) || UsesControllers;
        (string Name, FileInfo File)? profile = ProfileOption.Choose(parsed, hasAddress);
        if (profile?.File is { } file)
        {
            foreach ((string key, PropertyEntry entry) in InputFile.ReadEntries(file, messages))
            {
                if (!(hasAddress && key is Bootstrap or BootstrapControllers) && _values.TryAdd(key, entry.Value))
                {
                    _files[key] = file;
                }
            }
        }

        if (controllers is not null && parsed.GetValue(controllers) is { } addresses)
        {
            parsed.Refuse(brokers, controllers);
            Remove(Bootstrap);
            Set(BootstrapControllers, addresses);
        }
        else if (parsed.IsGiven(brokers) || !_values.ContainsKey(BootstrapControllers))
        {
            Remove(BootstrapControllers);
            SetOption(Bootstrap, parsed, brokers);
        }

        SetTarget(profile?.Name);
        if (profile?.Name is { } name && ProfileOption.IsDestructive(parsed))
        {
            messages.WarningOnce(
                $"Using the profile {name}: {_values[UsesControllers ? BootstrapControllers : Bootstrap]}");
        }
    }

    /// <summary>Makes the commands that messages recommend connect as this one does.</summary>
    public void SetTarget(string? profile = null) => messages.Target = new()
    {
        Brokers = _values.GetValueOrDefault(Bootstrap),
        Controllers = _values.GetValueOrDefault(BootstrapControllers),
        Profile = profile,
        ConfigFile = _configFile?.ToString(),
    };

    /// <summary>Sets a property to the value of an option; the default of the option only fills a gap.</summary>
    public void SetOption(string key, ParseResult parsed, Option<string> option)
    {
        if (parsed.IsGiven(option))
        {
            Set(key, parsed.GetValue(option)!);
        }
        else
        {
            SetIfAbsent(key, parsed.GetValue(option)!);
        }
    }

    /// <summary>
    /// The properties for a client. Programs often share a file, for example with a schema registry: what no client
    /// knows in it has no effect, as in Java, except for a warning. On the command line it is an error.
    /// </summary>
    public IReadOnlyDictionary<string, string> ForClient()
    {
        foreach (string key in SentNames)
        {
            NameLimit.Require(key, _values.GetValueOrDefault(key, ""));
        }

        Dictionary<string, string> known = new(_values, StringComparer.Ordinal);
        foreach (IGrouping<string, string> file in
            _files.GroupBy(static entry => entry.Value.ToString(), static entry => entry.Key))
        {
            string[] unknown = [.. file.Where(key => !IsKnown(key, _values[key])).Order(StringComparer.Ordinal)];
            if (unknown.Length > 0)
            {
                Array.ForEach(unknown, key => known.Remove(key));
                string names = string.Join(", ", unknown.Select(Describe).Distinct());
                messages.WarningOnce($"{file.Key}: unknown properties without effect: {names}");
            }
        }

        AddLoginFromJaasFile(known);
        AddTrustStoreOfJava(known);
        return known;

        static string Describe(string key) => Spelling.Closest(key, KnownProperties.Names) switch
        {
            { } meant => $"{key} (did you mean {meant}?)",
            null when PropertiesFile.MayBePartOfPem(key) => "a line that may lack a backslash before it",
            null => key,
        };
    }

    /// <summary>The options of a client, which logs in as the Kerberos principal that the properties name.</summary>
    /// <param name="from">Reads the options from properties.</param>
    public T Read<T>(Func<IReadOnlyDictionary<string, string>, T> from)
        where T : ClientOptions
    {
        Dictionary<string, string> known = new(ForClient(), StringComparer.Ordinal);
        return OperatingSystem.IsLinux() && KerberosProperties.Take(known, static () => Kerberos.Value) is { } sasl
            ? from(known) with { Sasl = sasl }
            : from(known);
    }

    /// <summary>As Kafka's tools: the section KafkaClient of the file that KAFKA_OPTS names.</summary>
    private static void AddLoginFromJaasFile(Dictionary<string, string> values)
    {
        try
        {
            if (values.GetValueOrDefault("security.protocol", "").StartsWith("SASL", StringComparison.OrdinalIgnoreCase)
                && !values.ContainsKey("sasl.jaas.config")
                && !values.ContainsKey("sasl.username")
                && JavaSettings.OfTool().FindSection("KafkaClient") is [var entry, ..])
            {
                values["sasl.jaas.config"] = entry.ToProperty();
            }
        }
        catch (JaasException error)
        {
            throw new CommandFailure(error.Message);
        }
    }

    /// <summary>As Kafka's tools: the trust store that KAFKA_OPTS names, unless the properties have one.</summary>
    private static void AddTrustStoreOfJava(Dictionary<string, string> values)
    {
        if (values.GetValueOrDefault("security.protocol", "").EndsWith("SSL", StringComparison.OrdinalIgnoreCase)
            && !values.Keys.Any(static key => key is "ssl.truststore.location" or "ssl.truststore.certificates"
                or "ssl.ca.location" or "ssl.ca.pem"))
        {
            JavaSettings java = JavaSettings.OfTool();
            if (java.Problem is { } problem)
            {
                throw new CommandFailure(problem);
            }

            foreach ((string key, string value) in java.DefaultTrustStore())
            {
                values[key] = value;
            }
        }
    }

    private static bool IsKnown(string key, string value)
    {
        try
        {
            return KnownProperties.IsKnown(key) || LibrdkafkaProperties.IsKnown(key)
                || PropertyAliases.TryTranslate(key, value, out _, out _);
        }
        catch (ClientOptionException)
        {
            // The name or the value is one of Kafka 0.8, which has no equivalent.
            return false;
        }
    }

    /// <summary>Warns about properties without effect, in one line.</summary>
    public void WarnIgnored(IReadOnlyList<string> ignored)
    {
        if (ignored.Count > 0)
        {
            messages.WarningOnce($"Without effect here: {string.Join(", ", ignored)}");
        }
    }

    /// <summary>Splits <c>key=value</c>; the value may be empty and may contain equals signs.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Pairs(IEnumerable<string>? pairs)
    {
        foreach (string pair in pairs ?? [])
        {
            int equals = pair.IndexOf('=', StringComparison.Ordinal);
            if (equals <= 0)
            {
                throw new CommandFailure($"'{pair}' is not of the form key=value");
            }

            yield return new KeyValuePair<string, string>(pair[..equals], pair[(equals + 1)..]);
        }
    }

    /// <summary>Creates an admin client with these properties.</summary>
    public KafkaAdmin NewAdmin() => new(ForAdmin());

    public KafkaRequests NewRequests() => new(ForAdmin());

    /// <summary>The options of a producer with these properties.</summary>
    public ProducerOptions ForProducer()
    {
        ProducerOptions options = Read(ProducerOptions.From);
        WarnIgnored(options.IgnoredProperties);
        return options with
        {
            Codecs = SystemCodecs.Create(),
            ConnectionFailed = new ConnectionNotice(messages, options.BlockMax, TimeProvider.System).Report,
        };
    }

    /// <summary>The options of a consumer with these properties, which retries for ever.</summary>
    public ConsumerOptions ForConsumer()
    {
        ConsumerOptions options = Read(ConsumerOptions.From);
        WarnIgnored(options.IgnoredProperties);
        return options with
        {
            Codecs = SystemCodecs.Create(),
            ConnectionFailed = new ConnectionNotice(messages, timeout: null, TimeProvider.System).Report,
        };
    }

    /// <summary>The options of a share consumer whose records the command acknowledges.</summary>
    public ShareConsumerOptions ForShareConsumer()
    {
        ShareConsumerOptions options = Read(ShareConsumerOptions.From);
        WarnIgnored(options.IgnoredProperties);
        return options with
        {
            AcknowledgementMode = ShareAcknowledgementMode.Explicit,
            Codecs = SystemCodecs.Create(),
            ConnectionFailed = new ConnectionNotice(messages, timeout: null, TimeProvider.System).Report,
            AcknowledgementFailed = failure => messages.Warning(failure.Error.Message),
        };
    }

    public AdminOptions ForAdmin()
    {
        AdminOptions options = Read(AdminOptions.From);
        WarnIgnored(options.IgnoredProperties);
        return options with
        {
            ConnectionFailed = new ConnectionNotice(messages, options.CallTimeout, TimeProvider.System).Report,
        };
    }
}
