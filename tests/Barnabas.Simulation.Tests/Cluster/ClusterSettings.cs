using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Changes the settings of topics and brokers and the levels of features while the cluster is in use. At the end every
/// node must know the last ones.
/// </summary>
internal sealed class ClusterSettings
{
    private const sbyte Upgrade = 1;
    private const sbyte SafeDowngrade = 2;
    private const string LowRate = "10000";
    private const string HighRate = "1000000";

    private static readonly ConfigResource Produced = ConfigResource.Topic("t");

    private readonly ClusterClient _client;
    private readonly SimulatedCluster _cluster;
    private readonly SimulatedRandom _random;
    private readonly List<(ConfigResource Resource, string Name, string[] Values)> _configs;
    private readonly List<(string Name, short[] Levels)> _features;
    private readonly SortedDictionary<ConfigResource, SortedDictionary<string, string>> _wanted = [];
    private readonly SortedDictionary<string, short> _wantedLevels = new(StringComparer.Ordinal);
    private readonly Dictionary<(ConfigResource? Resource, string Name), SettingLedger> _ledgers = [];
    private readonly Func<string, SettingLedger> _newLedger;
    private bool _hasRaisedThrottles;

    public ClusterSettings(
        ClusterClient client, SimulatedWorld world, SimulatedCluster cluster, ClusterPlan plan, Findings findings)
    {
        _client = client;
        _cluster = cluster;
        _random = world.Random.Split();
        _newLedger = name => new SettingLedger(name, world, findings);
        _configs =
        [
            // Not fewer than planned, which would allow the loss of records; see ClusterFaults.
            (Produced, "min.insync.replicas", [$"{plan.MinInSync}", $"{plan.Replicas}"]),
            (Produced, "internal.segment.bytes", ["300", "1000000"]),
            (Produced, "leader.replication.throttled.replicas", ["", "*"]),
            (Produced, "follower.replication.throttled.replicas", ["", "*"]),
            (ConfigResource.AllBrokers, "leader.replication.throttled.rate", [LowRate, HighRate]),
            (ConfigResource.AllBrokers, "follower.replication.throttled.rate", [LowRate, HighRate]),
        ];
        if (plan.TableExpires)
        {
            string[] times = [$"{TableKeeper.ExpiresAfterMs}", $"{2 * TableKeeper.ExpiresAfterMs}"];
            _configs.Add((ConfigResource.Topic(TableKeeper.Topic), "retention.ms", times));
        }

        _features = [("transaction.version", [1, 2]), ("share.version", [0, 1, 2]), ("streams.version", [0, 1])];
        if (plan.Release is not null)
        {
            _features.Add((MetadataVersion.FeatureName, [MetadataVersion.LatestProduction.Level]));
        }
        else if (plan.FlushesFirst)
        {
            // Without eligible leader replicas, a power failure of the last replica in sync loses records (KIP-966).
            _features.Add((Feature.EligibleLeaderReplicasName, [0, 1]));
        }
    }

    /// <summary>True if all running nodes know the last settings.</summary>
    public bool AreKnown => _cluster.Nodes.Where(static node => node.Node.IsRunning).All(node =>
        _wanted.All(resource => resource.Value.All(pair =>
            node.Image.ConfigsOf(resource.Key).GetValueOrDefault(pair.Key) == pair.Value))
        && _wantedLevels.All(pair => LevelOf(node.Image, pair.Key) == pair.Value));

    public void ChangeConfigs()
    {
        for (int i = 1 + _random.Next(3); i > 0; i--)
        {
            (ConfigResource resource, string name, string[] values) = _configs[_random.Next(_configs.Count)];
            if (!_wanted.TryGetValue(resource, out SortedDictionary<string, string>? wanted))
            {
                _wanted[resource] = wanted = new SortedDictionary<string, string>(StringComparer.Ordinal);
            }

            wanted[name] = values[_random.Next(values.Length)];
        }

        Send();
    }

    /// <summary>A replica never catches up under a throttle that is lower than the rate of the producers.</summary>
    public void RaiseThrottles()
    {
        // Also if the high rate is wanted already: the request for it may have been lost in a fault.
        if (!_hasRaisedThrottles
            && _wanted.TryGetValue(ConfigResource.AllBrokers, out SortedDictionary<string, string>? rates))
        {
            _hasRaisedThrottles = true;
            rates.Keys.ToList().ForEach(name => rates[name] = HighRate);
            SendUntilKnown();
        }
    }

    public void ChangeFeature()
    {
        (string name, short[] levels) = _features[_random.Next(_features.Count)];
        _wantedLevels[name] = levels[_random.Next(levels.Length)];
        Send();
    }

    /// <summary>
    /// Repeats the last changes whenever they are not known: a request may have been lost, or an older one may be late.
    /// Anything else that has undone a change is a finding.
    /// </summary>
    public void Insist()
    {
        MetadataImage image = Newest();
        foreach (((ConfigResource? resource, string name), SettingLedger ledger) in _ledgers)
        {
            ledger.Check(resource is { } of ? Stored(image, of).GetValueOrDefault(name) : $"{LevelOf(image, name)}");
        }

        if (!AreKnown)
        {
            Send();
        }

        _client.Later(500, 1000, Insist);
    }

    private static short LevelOf(MetadataImage image, string feature) => feature == MetadataVersion.FeatureName
        ? image.Version?.Level ?? 0
        : image.Features.GetValueOrDefault(feature);

    private ImmutableSortedDictionary<string, string> Stored(MetadataImage newest, ConfigResource resource)
    {
        if (_cluster.Ensemble is not { } ensemble)
        {
            return newest.ConfigsOf(resource);
        }

        string path = resource == ConfigResource.AllBrokers
            ? $"{ZnodePaths.BrokerConfigs}/<default>"
            : ZnodePaths.TopicConfig(resource.Name);
        Assert.True(ConfigZnode.Decode(path, ensemble.Store.Get(path)?.Data).TryGet(out ConfigZnode? stored));
        return stored.Values;
    }

    private MetadataImage Newest() =>
        _cluster.Nodes.Select(static node => node.Image).MaxBy(static metadata => metadata.Offset)!;

    /// <param name="resource">Null for a feature.</param>
    private SettingLedger Ledger(ConfigResource? resource, string name) => _ledgers.GetValueOrDefault((resource, name))
        ?? (_ledgers[(resource, name)] = _newLedger(name));

    private void SendUntilKnown()
    {
        if (!AreKnown)
        {
            Send();
            _client.Later(500, 1000, SendUntilKnown);
        }
    }

    private void Send()
    {
        if (_wanted.Count > 0)
        {
            IncrementalAlterConfigsRequest configs = new()
            {
                Resources = [.. _wanted.Select(static pair => new IncrementalAlterConfigsRequest.AlterConfigsResource
                {
                    ResourceType = (sbyte)pair.Key.Type,
                    ResourceName = pair.Key.Name,
                    Configs = [.. pair.Value.Select(static config => new IncrementalAlterConfigsRequest.AlterableConfig
                    {
                        Name = config.Key,
                        Value = config.Value,
                    })],
                })],
            };
            (ConfigResource Resource, Action Acknowledge)[] sent = [.. _wanted.SelectMany(pair => pair.Value.Select(
                config => (pair.Key, Ledger(pair.Key, config.Key).OnSent(config.Value))))];
            _client.Ask<IncrementalAlterConfigsResponse>(_client.Any, configs, 1, answer =>
            {
                foreach ((ConfigResource resource, Action acknowledge) in sent)
                {
                    if (answer?.Responses.Find(response => response.ResourceName == resource.Name) is { ErrorCode: 0 })
                    {
                        acknowledge();
                    }
                }
            });
        }

        MetadataImage image = Newest();
        foreach ((string name, short level) in _wantedLevels.Where(pair => LevelOf(image, pair.Key) != pair.Value))
        {
            UpdateFeaturesRequest feature = new()
            {
                TimeoutMs = 5000,
                FeatureUpdates =
                [
                    new()
                    {
                        Feature = name,
                        MaxVersionLevel = level,
                        UpgradeType = level > LevelOf(image, name) ? Upgrade : SafeDowngrade,
                    },
                ],
            };
            Action acknowledge = Ledger(null, name).OnSent($"{level}");
            _client.Ask<UpdateFeaturesResponse>(_client.Any, feature, 1, answer =>
            {
                if (answer is { ErrorCode: 0 } && answer.Results.TrueForAll(static result => result.ErrorCode == 0))
                {
                    acknowledge();
                }
            });
        }
    }
}
