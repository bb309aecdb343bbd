using System.Globalization;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Validates changes to broker configurations before they are forwarded to the controller. A broker accepts changes to
/// its own configuration and to the defaults of all brokers, if they are consistent with its configuration file.
/// </summary>
internal sealed class BrokerConfigCheck(BrokerId self, LiveConfigs configs, Func<MetadataImage> image)
{
    /// <summary>
    /// Apache Kafka opens and closes listeners at run time; here they are those of the configuration file.
    /// </summary>
    private static readonly ConfigKey[] KeysOfListeners = [NodeKeys.Listeners, NodeKeys.ListenerSecurityProtocolMap];

    public ConfigResource Own { get; } = new(ConfigResourceType.Broker, self.ToString());

    private bool IsStoredInZooKeeper => configs.Node.ZooKeeper is not null || image().Migration.IsUnfinished;

    /// <summary>
    /// Removes changes that are refused from a request, and returns them with the reason. For a change of a broker it
    /// may read key stores, so it must not be called on a reactor then.
    /// </summary>
    /// <param name="preview">
    /// The dynamic configuration that would result from the change; null if the controller will refuse it.
    /// </param>
    public List<(TChange Change, string Problem)> TakeRefused<TChange>(
        List<TChange> changes,
        Func<TChange, ConfigResource> resourceOf,
        Func<TChange, IReadOnlyDictionary<string, string>, IReadOnlyDictionary<string, string>?> preview)
        where TChange : class
    {
        List<(TChange Change, string Problem)> refused = [];
        foreach (IGrouping<ConfigResource, TChange> requested in changes.GroupBy(resourceOf))
        {
            // The controller refuses resources that are named more than once.
            if (requested.Key.Type == ConfigResourceType.Broker
                && requested.Count() == 1
                && Problem(requested.Key.Name, current => preview(requested.Single(), current)) is { } problem)
            {
                refused.Add((requested.Single(), problem));
            }
        }

        HashSet<TChange> gone = [.. refused.Select(static item => item.Change)];
        changes.RemoveAll(gone.Contains);
        return refused;
    }

    /// <summary>
    /// Renames a change for another spelling of this broker's id, such as 01, which Kafka 3.9 applies too. Returns that
    /// spelling for the response; null if there is none. Values that are stored under it remain deletable.
    /// </summary>
    public string? Respell<TChange>(
        List<TChange> changes, Func<TChange, ConfigResource> resourceOf, Action<TChange, string> rename)
    {
        List<TChange> own = changes.FindAll(change => resourceOf(change).Type == ConfigResourceType.Broker
            && IdIn(resourceOf(change).Name) == self.Value);
        if (own is not [var only] || resourceOf(only) == Own || !image().ConfigsOf(resourceOf(only)).IsEmpty)
        {
            return null;
        }

        string spelling = resourceOf(only).Name;
        rename(only, Own.Name);
        return spelling;
    }

    /// <summary>As in Apache Kafka, a mistake cannot take many threads at once, nor all of them away.</summary>
    public static string? ProblemOfStep(string name, int threads, int next) =>
        next > 2L * threads ? $"{name} can at most be doubled at run time, from {threads} to {2L * threads}"
        : next < threads / 2 ? $"{name} can at most be halved at run time, from {threads} to {threads / 2}"
        : null;

    private string? Problem(
        string name, Func<IReadOnlyDictionary<string, string>, IReadOnlyDictionary<string, string>?> preview)
    {
        if (IdIn(name) is { } id && id != self.Value)
        {
            return $"Unexpected broker id, expected {self}, but received {name}";
        }

        BrokerConfigs now = configs.Broker;
        bool ofAll = name.Length == 0;
        IReadOnlyDictionary<string, string> current = ofAll ? now.DynamicDefaults : now.DynamicOwn;
        if (preview(current) is not { } proposed)
        {
            return null;
        }

        BrokerConfigs next = ofAll ? now.With(proposed, now.DynamicOwn) : now.With(now.DynamicDefaults, proposed);
        if (now.ProblemsOf(next) is [string problem, ..])
        {
            return problem;
        }

        if (Array.Find(KeysOfListeners, IsNew) is { } key)
        {
            return $"{key.Name} cannot be changed at run time yet, only in the configuration file";
        }

        return ProblemOfCleaners(CleanerKeys.Threads.In(now.Values), CleanerKeys.Threads.In(next.Values))
            ?? (IsStoredInZooKeeper ? ProblemInKafka3(ofAll, preview) : null)
            ?? IneffectiveValues.Of(proposed.Except(current), configs.Node).FirstOrDefault()
            ?? configs.Follower?.ProblemOf(next)
            ?? ProblemOfFixedTls(proposed.Except(current).Select(static entry => entry.Key))
            ?? ListenerConflicts.ProblemOfChange(configs.Node, now.DynamicOwn, next.DynamicOwn);

        bool IsNew(ConfigKey key) =>
            proposed.TryGetValue(key.Name, out string? text)
            && text != current.GetValueOrDefault(key.Name)
            && key.Print(next.Values[key]) != key.Print(configs.Node.Values[key]);
    }

    private static int? IdIn(string name) =>
        int.TryParse(name, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int id) ? id : null;

    /// <summary>Kafka reads the stored values, including those that this broker has refused or replaced.</summary>
    private string? ProblemInKafka3(
        bool ofAll, Func<IReadOnlyDictionary<string, string>, IReadOnlyDictionary<string, string>?> preview)
    {
        MetadataImage stored = image();
        BrokerConfigs now = configs.Broker.With(stored.ConfigsOf(ConfigResource.AllBrokers), stored.ConfigsOf(Own));
        return preview(ofAll ? now.DynamicDefaults : now.DynamicOwn) is { } layer
            ? Kafka3Changes.ProblemOf(
                now, ofAll ? now.With(layer, now.DynamicOwn) : now.With(now.DynamicDefaults, layer), ofAll)
            : null;
    }

    /// <summary>
    /// Even mapping rules, or TLS values for all listeners, that change nothing now would contradict a later file.
    /// </summary>
    private static string? ProblemOfFixedTls(IEnumerable<string> changedKeys) => changedKeys
        .Where(static key => key.EndsWith($".{TlsKeys.MappingRules.Name}", StringComparison.Ordinal)
            || (key.StartsWith("ssl.", StringComparison.Ordinal) && TlsValues.NeedsRestart(key)))
        .Select(static key => $"{key} cannot be updated dynamically: set it in the configuration file")
        .FirstOrDefault();

    /// <summary>With a stored 0, which means 1 here, Apache Kafka ignores all dynamic values.</summary>
    private static string? ProblemOfCleaners(int threads, int next) =>
        next == 0 && threads > 0
            ? $"{CleanerKeys.Threads.Name} must be at least 1"
            : ProblemOfStep(CleanerKeys.Threads.Name, Math.Max(1, threads), Math.Max(1, next));
}
