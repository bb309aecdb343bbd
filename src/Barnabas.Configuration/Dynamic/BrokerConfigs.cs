namespace Barnabas.Configuration;

/// <summary>
/// The three layers of a broker's configuration (KIP-226): its file, the dynamic defaults of all brokers, and the
/// dynamic values of this broker. Immutable; <see cref="With"/> returns a changed copy.
/// </summary>
public sealed class BrokerConfigs
{
    private BrokerConfigs(
        IReadOnlyDictionary<string, string> written,
        IReadOnlyDictionary<string, string> dynamicDefaults,
        IReadOnlyDictionary<string, string> dynamicOwn)
    {
        Written = written;
        DynamicDefaults = dynamicDefaults;
        DynamicOwn = dynamicOwn;
        Values = Merge(written, dynamicDefaults, dynamicOwn);
    }

    /// <summary>The static layer.</summary>
    public IReadOnlyDictionary<string, string> Written { get; }

    /// <summary>The dynamic defaults of all brokers.</summary>
    public IReadOnlyDictionary<string, string> DynamicDefaults { get; }

    /// <summary>The dynamic values of this broker.</summary>
    public IReadOnlyDictionary<string, string> DynamicOwn { get; }

    /// <summary>The effective values.</summary>
    public ConfigValues Values { get; }

    public static BrokerConfigs Of(NodeConfiguration node)
    {
        Dictionary<string, string> written = new(node.Written, StringComparer.Ordinal);
        // node.id and broker.id are shown with the same value.
        string id = node.NodeId.ToString(System.Globalization.CultureInfo.InvariantCulture);
        written.TryAdd(NodeKeys.NodeId.Name, id);
        written.TryAdd(NodeKeys.BrokerId.Name, id);
        return new BrokerConfigs(written, new Dictionary<string, string>(), new Dictionary<string, string>());
    }

    /// <summary>A copy with other dynamic layers.</summary>
    public BrokerConfigs With(
        IReadOnlyDictionary<string, string> dynamicDefaults,
        IReadOnlyDictionary<string, string> dynamicOwn) =>
        new(Written, dynamicDefaults, dynamicOwn);

    /// <summary>
    /// A copy with other dynamic layers, in which values that this broker must refuse stay as they were: it would not
    /// start with them, and some would delete all records.
    /// </summary>
    /// <param name="dynamicDefaults">The new defaults of all brokers.</param>
    /// <param name="dynamicOwn">The new values of this broker.</param>
    /// <param name="problems">Why values were refused; empty if none was.</param>
    public BrokerConfigs Follow(
        IReadOnlyDictionary<string, string> dynamicDefaults,
        IReadOnlyDictionary<string, string> dynamicOwn,
        out IReadOnlyList<string> problems)
    {
        BrokerConfigs wanted = With(dynamicDefaults, dynamicOwn);
        problems = ProblemsOf(wanted);
        if (problems.Count == 0)
        {
            return wanted;
        }

        // Only known keys can be refused. There may be very many others.
        Dictionary<string, string> defaults = Known(dynamicDefaults);
        Dictionary<string, string> own = Known(dynamicOwn);
        BrokerConfigs allowed = With(Known(DynamicDefaults), Known(DynamicOwn));
        // Twice, because a value may be allowed only together with one that comes after it.
        for (int round = 0; round < 2; round++)
        {
            foreach (string name in DynamicDefaults.Keys.Union(dynamicDefaults.Keys).Where(IsKnown))
            {
                Take(allowed.With(WithValueOf(name, allowed.DynamicDefaults, defaults), allowed.DynamicOwn));
            }

            foreach (string name in DynamicOwn.Keys.Union(dynamicOwn.Keys).Where(IsKnown))
            {
                Take(allowed.With(allowed.DynamicDefaults, WithValueOf(name, allowed.DynamicOwn, own)));
            }
        }

        return With(WithUnknown(allowed.DynamicDefaults, dynamicDefaults), WithUnknown(allowed.DynamicOwn, dynamicOwn));

        void Take(BrokerConfigs next) => allowed = ProblemsOf(next).Count == 0 ? next : allowed;
    }

    /// <summary>
    /// The errors of a dynamic layer, in Kafka's wording; empty if it is valid. Unknown keys are allowed, because they
    /// may belong to a plug-in.
    /// </summary>
    /// <param name="layer">All keys of the layer after the change.</param>
    /// <param name="forOneBroker">
    /// False for the defaults of all brokers, in which keys with per-broker values are not allowed.
    /// </param>
    public static IReadOnlyList<string> CheckLayer(IReadOnlyDictionary<string, string> layer, bool forOneBroker)
    {
        List<string> problems = [];
        string[] names = [.. layer.Keys.Order(StringComparer.Ordinal)];
        AddNames("Cannot update these configs dynamically", name => Find(name) is { Mode: DynamicMode.ReadOnly });
        AddNames(
            "These security configs can be dynamically updated only per-listener using the listener prefix",
            name => name.StartsWith("ssl.", StringComparison.Ordinal)
                && Find(name) is { Mode: DynamicMode.PerBroker }
                && !TlsValues.NeedsRestart(name));
        if (!forOneBroker)
        {
            AddNames(
                "Cannot update these configs at default cluster level, broker id must be specified",
                name => FindBehindPrefix(name) is { Mode: DynamicMode.PerBroker });
        }

        foreach (string name in names)
        {
            if (FindBehindPrefix(name) is { } key && !key.TryParse(layer[name], out _, out string? problem))
            {
                problems.Add(problem);
            }
            else if (SaslRules.ProblemOf(name, layer[name], []) is { } ofSasl)
            {
                problems.Add(ofSasl);
            }
        }

        // No broker accepts these, whatever its file contains.
        NodeSource source = NewSource();
        NodeRules.CheckTimes(source, Merge(layer));
        problems.AddRange(source.Problems.Select(static problem => problem.Message));
        return problems;

        void AddNames(string message, Predicate<string> concerns)
        {
            string[] found = Array.FindAll(names, concerns);
            if (found.Length > 0)
            {
                problems.Add($"{message}: [{string.Join(", ", found)}]");
            }
        }
    }

    /// <summary>
    /// The errors that a change would cause: with them the broker would not start. What is wrong already must not
    /// prevent other changes.
    /// </summary>
    public IReadOnlyList<string> ProblemsOf(BrokerConfigs next) => [.. next.CheckTogether().Except(CheckTogether())];

    /// <summary>
    /// Finds a key, also with the prefix of a listener: <c>listener.name.internal.ssl.keystore.location</c>.
    /// </summary>
    internal static ConfigKey? FindBehindPrefix(string name)
    {
        const string Prefix = "listener.name.";
        if (Find(name) is { } key)
        {
            return key;
        }

        int dot = name.StartsWith(Prefix, StringComparison.Ordinal)
            ? name.IndexOf('.', Prefix.Length)
            : -1;
        return dot < 0 ? null : Find(name[(dot + 1)..]);
    }

    private static ConfigKey? Find(string name) =>
        ConfigTables.Broker.Find(name) ?? ConfigTables.DynamicBroker.Find(name);

    private static NodeSource NewSource() => new(PropertiesFile.Parse(""), new Dictionary<string, string>());

    private static bool IsKnown(string name) => Find(name) is not null;

    private static Dictionary<string, string> Known(IReadOnlyDictionary<string, string> layer) =>
        new(layer.Where(static entry => IsKnown(entry.Key)), StringComparer.Ordinal);

    private static Dictionary<string, string> WithUnknown(
        IReadOnlyDictionary<string, string> known, IReadOnlyDictionary<string, string> layer) =>
        new(known.Concat(layer.Where(static entry => !IsKnown(entry.Key))), StringComparer.Ordinal);

    private static Dictionary<string, string> WithValueOf(
        string name, IReadOnlyDictionary<string, string> layer, Dictionary<string, string> next)
    {
        Dictionary<string, string> changed = new(layer, StringComparer.Ordinal);
        changed.Remove(name);
        if (next.TryGetValue(name, out string? value))
        {
            changed.Add(name, value);
        }

        return changed;
    }

    /// <param name="layers">The last one that has a key counts. All but the first are dynamic.</param>
    private static ConfigValues Merge(params ReadOnlySpan<IReadOnlyDictionary<string, string>> layers)
    {
        Dictionary<ConfigKey, object?> values = [];
        for (int layer = 0; layer < layers.Length; layer++)
        {
            var ignored = (IEnumerable<string>?)values.GetValueOrDefault(SecurityKeys.IgnoredDynamicKeys);
            foreach ((string name, string text) in layers[layer])
            {
                // A dynamic value that cannot be parsed must come from a newer version; the next layer applies.
                // Controllers of Apache Kafka and ZooKeeper also store keys that are read-only here.
                if (Find(name) is { } key && (layer == 0 || key.Mode != DynamicMode.ReadOnly)
                    && !ListenerKeys.IsIgnoredLimit(name, ignored)
                    && (key.TryParse(text, out object? value, out _)
                        || (value = StoredValues.SmallSegmentBytes(key, text)) is not null))
                {
                    values[key] = value;
                }
            }
        }

        return new ConfigValues(values);
    }

    private List<string> CheckTogether()
    {
        NodeSource source = NewSource();
        NodeRules.CheckValues(source, Values);
        return [.. source.Problems.Select(static problem => problem.Message)];
    }
}
