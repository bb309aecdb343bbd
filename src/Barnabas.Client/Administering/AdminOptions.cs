using System.Diagnostics.CodeAnalysis;

namespace Barnabas.Client;

/// <summary>Options of a <see cref="KafkaAdmin"/>.</summary>
public sealed record AdminOptions : ClientOptions
{
    private const string Controllers = "bootstrap.controllers";

    /// <summary>
    /// True for <c>bootstrap.controllers</c> instead of <c>bootstrap.servers</c> (KIP-919, Kafka 3.7):
    /// <see cref="ClientOptions.BootstrapServers"/> are controllers, and the client talks only to controllers. They
    /// know the quorum, features, configs and reassignments, also while no broker is alive. Where a call returns
    /// brokers, it returns the controllers; calls about topics and groups fail. Default false.
    /// </summary>
    public bool UsesControllers { get; init; }

    /// <summary><c>default.api.timeout.ms</c>, default 1 min: the limit for one call including all retries.</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Creates options with Kafka's defaults.</summary>
    public AdminOptions()
    {
    }

    /// <summary>Creates options from those that several clients share; the others have Kafka's defaults.</summary>
    [SetsRequiredMembers]
    public AdminOptions(ClientOptions common)
        : base(common)
    {
    }

    /// <summary>Reads Kafka's admin properties.</summary>
    /// <inheritdoc cref="ClientOptions.From" path="/param"/>
    /// <inheritdoc cref="ClientOptions.From" path="/exception"/>
    public static new AdminOptions From(IReadOnlyDictionary<string, string> properties)
    {
        OptionReader reader = new(properties);
        bool usesControllers = reader.Has(Controllers);
        if (usesControllers && reader.Has(ServersKey))
        {
            throw new ClientOptionException(
                Controllers, reader.Text(Controllers), $"cannot be used together with {ServersKey}");
        }

        AdminOptions options = new(FromReader(reader, usesControllers ? Controllers : ServersKey))
        {
            UsesControllers = usesControllers,
            CallTimeout = reader.Milliseconds("default.api.timeout.ms", TimeSpan.FromMinutes(1)),
        };
        return options with { IgnoredProperties = reader.Complete() };
    }

    /// <summary>The former name of <see cref="From"/>.</summary>
    [Obsolete("Use From, and IgnoredProperties of its result.")]
    public static AdminOptions FromProperties(
        IReadOnlyDictionary<string, string> properties, out IReadOnlyList<string> withoutEffect)
    {
        AdminOptions options = From(properties);
        withoutEffect = options.IgnoredProperties;
        return options;
    }
}
