using System.Collections.Frozen;
using System.Text;
using Microsoft.Extensions.Configuration;

namespace Barnabas.Client.Hosting;

/// <summary>
/// Reads Kafka properties from a configuration section. Names and values may be those of Confluent's option classes,
/// which applications bind to the same section.
/// </summary>
internal static class ConfiguredProperties
{
    // Confluent's names of values that differ from Kafka's by more than upper and lower case.
    private static readonly FrozenDictionary<string, string> Values =
        new Dictionary<string, string>
        {
            ["security.protocol=SaslPlaintext"] = "SASL_PLAINTEXT",
            ["security.protocol=SaslSsl"] = "SASL_SSL",
            ["sasl.mechanism=Plain"] = "PLAIN",
            ["sasl.mechanism=ScramSha256"] = "SCRAM-SHA-256",
            ["sasl.mechanism=ScramSha512"] = "SCRAM-SHA-512",
            ["sasl.mechanism=OAuthBearer"] = "OAUTHBEARER",
            ["isolation.level=ReadCommitted"] = "read_committed",
            ["isolation.level=ReadUncommitted"] = "read_uncommitted",
            ["partition.assignment.strategy=Range"] = "range",
            ["partition.assignment.strategy=RoundRobin"] = "roundrobin",
            ["partition.assignment.strategy=CooperativeSticky"] = "cooperative-sticky",
            ["partitioner=ConsistentRandom"] = "consistent_random",
            ["partitioner=Murmur2Random"] = "murmur2_random",
            ["auto.offset.reset=Error"] = "none",
            ["ssl.endpoint.identification.algorithm=None"] = "none",
            ["acks=None"] = "0",
            ["acks=Leader"] = "1",
        }.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    // Confluent's class properties that are not options of librdkafka.
    private static readonly string[] OwnNames =
    [
        "enable.delivery.reports",
        "enable.background.poll",
        "delivery.report.fields",
        "consume.result.fields",
        "cancellation.delay.max.ms",
    ];

    // The names of properties by what remains of them without dots. Configuration keys have no upper and lower case:
    // environment variables are often written in capitals.
    private static readonly FrozenDictionary<string, string> Names = KnownProperties.Names
        .Concat(KnownProperties.SecurityNames)
        .Concat(LibrdkafkaProperties.Names)
        .Concat(PropertyAliases.Names)
        .Distinct()
        .Select(static name => KeyValuePair.Create(name, name))
        .Concat(OwnNames.Select(static name => KeyValuePair.Create(name, "dotnet." + name)))
        .ToFrozenDictionary(
            static pair => pair.Key.Replace(".", "", StringComparison.Ordinal),
            static pair => pair.Value,
            StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Returns the properties. A nested key that is no property is returned with its colons, and so is the path of a
    /// value that another spelling in the same source contradicts. Clients report such keys as ignored.
    /// </summary>
    /// <param name="section">The section.</param>
    /// <param name="subsection">A subsection whose keys count as those of the section; null for none.</param>
    public static Dictionary<string, string> Read(IConfigurationSection section, string? subsection)
    {
        ConfigurationSources sources = new(section);
        IEnumerable<Entry> entries = section.GetChildren().SelectMany(child =>
            child.Key.Equals(subsection, StringComparison.OrdinalIgnoreCase)
                ? child.GetChildren().SelectMany(own => EntriesOf(own, [own.Key], sources))
                    .Select(static entry => entry with { IsSpecific = true })
                : EntriesOf(child, [child.Key], sources));
        RespelledProperties properties = [];
        foreach (IGrouping<string, Entry> same in entries.GroupBy(
            static entry => Letters(entry.CurrentName), StringComparer.OrdinalIgnoreCase))
        {
            // Within a source Confluent's spelling wins, which is also that of environment variables.
            Entry winner = same.MaxBy(static entry =>
                (entry.Source, entry.IsSpecific, entry.Name == entry.CurrentName, entry.IsTranslated))!;
            properties[winner.Name] = winner.Value;
            properties.ConfluentName ??= winner.HasConfluentSpelling ? winner.Path : null;
            foreach (Entry other in same.Where(other =>
                (other.Source, other.IsSpecific) == (winner.Source, winner.IsSpecific) && other.Value != winner.Value))
            {
                properties[other.Path] = other.Value;
            }
        }

        return properties;
    }

    private static IEnumerable<Entry> EntriesOf(
        IConfigurationSection section, string[] keys, ConfigurationSources sources)
    {
        List<IConfigurationSection> children = [.. section.GetChildren()];
        if (section.Value is { } value)
        {
            yield return NewEntry(section.Path, keys, value, sources.PositionOf(section.Path));
        }

        if (children.Count > 0 && Names.ContainsKey(Letters(string.Concat(keys)))
            && children.TrueForAll(static child => child.Value is not null && child.Key.All(char.IsAsciiDigit)))
        {
            yield return NewEntry(
                section.Path,
                keys,
                string.Join(',', children.Select(static child => child.Value)),
                children.Max(child => sources.PositionOf(child.Path)));
            yield break;
        }

        foreach (Entry entry in children.SelectMany(child => EntriesOf(child, [.. keys, child.Key], sources)))
        {
            yield return entry;
        }
    }

    private static Entry NewEntry(string path, string[] keys, string value, int source)
    {
        string name = Names.GetValueOrDefault(Letters(string.Concat(keys)))
            ?? string.Join(':', keys.Select(static key =>
                Names.GetValueOrDefault(Letters(key)) ?? (key is [>= 'A' and <= 'Z', ..] ? NameOf(key) : key)));
        return new Entry(path, name, Values.GetValueOrDefault($"{name}={value}", value), source)
        {
            IsTranslated = keys is not [var only] || only != name,
        };
    }

    private static string Letters(string name) =>
        name.Replace(".", "", StringComparison.Ordinal).Replace(":", "", StringComparison.Ordinal);

    // BootstrapServers becomes bootstrap.servers.
    private static string NameOf(string key)
    {
        StringBuilder name = new(key.Length + 8);
        foreach (char letter in key)
        {
            if (char.IsAsciiLetterUpper(letter) && name.Length > 0)
            {
                name.Append('.');
            }

            name.Append(char.ToLowerInvariant(letter));
        }

        return name.ToString();
    }

    /// <param name="Path">The whole key in the configuration.</param>
    /// <param name="Name">The name of the property.</param>
    /// <param name="Value">Its value.</param>
    /// <param name="Source">The position of its source.</param>
    private sealed record Entry(string Path, string Name, string Value, int Source)
    {
        /// <summary>The name, or today's for one of librdkafka or Kafka 0.8.</summary>
        public string CurrentName { get; } = PropertyAliases.CurrentName(Name);

        public bool IsTranslated { get; init; }

        /// <summary>True for a key such as <c>GroupId</c>.</summary>
        public bool HasConfluentSpelling =>
            Name.Contains('.', StringComparison.Ordinal) && !Name.Contains(':', StringComparison.Ordinal)
            && Path.EndsWith(Letters(Name), StringComparison.OrdinalIgnoreCase);

        /// <summary>True if it comes from the subsection.</summary>
        public bool IsSpecific { get; init; }
    }
}
