using System.CommandLine;

namespace Barnabas.Cli;

/// <summary>The options of <c>barnabas configs</c> that select entities.</summary>
internal sealed class ConfigEntityOptions
{
    private const string NameOption = "--entity-name";
    private const string DefaultOption = "--entity-default";

    private readonly Option<string[]> _types = SharedOptions.Value<string[]>(
        "--entity-type",
        "type",
        "topics, brokers, broker-loggers, groups, client-metrics, users, clients or ips; users go with clients");
    private readonly Option<string[]> _names =
        SharedOptions.Value<string[]>(NameOption, "name", "With --entity-type: only this entity");
    private readonly Option<bool> _default =
        SharedOptions.Flag(DefaultOption, "With --entity-type: the defaults of all brokers, users, clients or ips");
    private readonly Option<bool> _brokerDefaults =
        SharedOptions.Flag("--broker-defaults", "The defaults of all brokers");
    private readonly (Option<string?> Option, ConfigEntityType Type)[] _named =
    [
        (SharedOptions.Value<string?>("--topic", "topic", "A topic"), ConfigEntityType.Topics),
        (SharedOptions.Value<string?>("--broker", "id", "A broker"), ConfigEntityType.Brokers),
        (SharedOptions.Value<string?>("--broker-logger", "id", "The log levels of a broker"),
            ConfigEntityType.BrokerLoggers),
        (SharedOptions.Value<string?>("--group", "id", "A group"), ConfigEntityType.Groups),
        (SharedOptions.Value<string?>("--client-metrics", "name", "A subscription to metrics of clients"),
            ConfigEntityType.ClientMetrics),
    ];

    private readonly (Option<string?> Named, Option<bool> Defaults, string Plural, string Type)[] _clients =
    [
        (SharedOptions.Value<string?>("--client", "id", "The quotas of a client id"),
            SharedOptions.Flag("--client-defaults", "The quotas of client ids that have none of their own"),
            "clients", "client-id"),
        (SharedOptions.Value<string?>("--user", "name", "The quotas and passwords of a user"),
            SharedOptions.Flag("--user-defaults", "The quotas of users that have none of their own"), "users", "user"),
        (SharedOptions.Value<string?>("--ip", "address", "The quotas of an address"),
            SharedOptions.Flag("--ip-defaults", "The quotas of addresses that have none of their own"), "ips", "ip"),
    ];

    public void AddTo(Command command)
    {
        foreach ((Option<string?> named, Option<bool> defaults, _, _) in _clients)
        {
            command.Options.Add(named);
            command.Options.Add(defaults);
        }

        foreach ((Option<string?> option, _) in _named)
        {
            command.Options.Add(option);
        }

        command.Options.Add(_brokerDefaults);
        command.Options.Add(_types);
        command.Options.Add(_names);
        command.Options.Add(_default);
    }

    /// <summary>The clients whose quotas are meant, for <see cref="ClientQuotaConfigs"/>; null if none are.</summary>
    public IReadOnlyDictionary<string, string?>? SelectClients(ParseResult parsed, bool isQuery)
    {
        // In the order in which Kafka's tool takes them: names first.
        OrderedDictionary<string, string?> clients = [];
        foreach ((Option<string?> named, _, _, string type) in _clients)
        {
            if (parsed.GetValue(named) is { } name)
            {
                clients[type] = name;
            }
        }

        foreach ((_, Option<bool> defaults, _, string type) in _clients)
        {
            if (parsed.GetValue(defaults))
            {
                clients[type] = null;
            }
        }

        string[] types = parsed.GetValue(_types) ?? [];
        List<string> names = NamesInOrder(parsed);
        for (int place = 0; place < types.Length; place++)
        {
            if (Array.Find(_clients, client => client.Plural == types[place]).Type is { } type)
            {
                clients[type] = place >= names.Count ? ClientQuotaConfigs.All
                    : names[place] == ConfigEntity.Defaults ? null
                    : names[place];
            }
        }

        for (int place = 0; isQuery && place < clients.Count; place++)
        {
            if (clients.GetAt(place).Value == ClientQuotaConfigs.Wildcard)
            {
                clients.SetAt(place, ClientQuotaConfigs.All);
            }
        }

        return clients.Count > 0 ? clients : null;
    }

    public ConfigEntity Select(ParseResult parsed)
    {
        List<ConfigEntity> selected = [];
        foreach ((Option<string?> option, ConfigEntityType type) in _named)
        {
            if (parsed.GetValue(option) is { } name)
            {
                selected.Add(new ConfigEntity(type, name));
            }
        }

        if (parsed.GetValue(_brokerDefaults))
        {
            selected.Add(new ConfigEntity(ConfigEntityType.Brokers, ConfigEntity.Defaults));
        }

        string? entityName = NamesInOrder(parsed) is [string first, ..] ? first : null;
        foreach (string typeName in parsed.GetValue(_types) ?? [])
        {
            selected.Add(new ConfigEntity(ConfigEntityType.Parse(typeName), entityName));
        }

        if (parsed.GetValue(_types) is null or [] && entityName is not null)
        {
            throw new CommandFailure("--entity-name and --entity-default need --entity-type");
        }

        ConfigEntity entity = selected.Count switch
        {
            0 => throw new CommandFailure("At least one entity type must be specified"),
            1 => selected[0],
            _ => throw new CommandFailure("Only one entity may be specified"),
        };
        return entity.IsDefaults && entity.Type != ConfigEntityType.Brokers
            ? throw new CommandFailure($"There are no defaults for {entity.Type.Plural}")
            : entity;
    }

    /// <summary>The first name belongs to the first type, the second to the second; a default is a name too.</summary>
    private static List<string> NamesInOrder(ParseResult parsed)
    {
        List<string> names = [];
        for (int place = 0; place < parsed.Tokens.Count; place++)
        {
            if (parsed.Tokens[place].Value == DefaultOption)
            {
                names.Add(ConfigEntity.Defaults);
            }
            else if (parsed.Tokens[place].Value == NameOption && place + 1 < parsed.Tokens.Count)
            {
                names.Add(parsed.Tokens[++place].Value);
            }
        }

        return names;
    }
}
