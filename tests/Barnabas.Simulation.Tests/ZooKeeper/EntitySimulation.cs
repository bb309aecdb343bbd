using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Clients change configurations, quotas, credentials and ACLs through three brokers, while servers of the ensemble lag
/// or fail, sessions expire and writes are lost. Two clients share each znode. See <see cref="ChangedEntity"/>.
/// </summary>
internal sealed class EntitySimulation
{
    private const string Topic = "t";
    private const string Properties =
        "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\nsuper.users=User:ANONYMOUS";

    private static readonly ClusterFaultKinds[] Kinds =
        [ClusterFaultKinds.EnsembleFaults, ClusterFaultKinds.SessionFaults, ClusterFaultKinds.LostWrites];

    private readonly SimulatedWorld _world;
    private readonly Findings _findings;
    private readonly SimulatedCluster _cluster;
    private readonly IReactor _reactor;
    private readonly List<ChangedEntity> _entities = [];

    public EntitySimulation(ulong seed)
    {
        _world = new SimulatedWorld(seed);
        _findings = new Findings(_world);
        _cluster = new SimulatedCluster(
            _world, new ClusterLayout(0, 0, 3) { ZooKeepers = 3, Properties = Properties }, _findings);
        _reactor = _world.AddNode("clients").Start().Network.Reactors[0];
        Add(ZnodePaths.TopicConfig(Topic), "\"retention.ms\"", Configure("retention.ms"));
        Add(ZnodePaths.TopicConfig(Topic), "\"retention.bytes\"", Configure("retention.bytes"));
        Add("/config/users/u", "producer_byte_rate", SetQuota);
        Add("/config/users/u", "SCRAM-SHA-256", SetCredential);
        Add($"/kafka-acl/Topic/{Topic}", "User:a", Allow("User:a", filteredName: Topic));
        Add($"/kafka-acl/Topic/{Topic}", "User:b", Allow("User:b", filteredName: null));
    }

    private delegate void Request(ClusterClient client, bool isOn, Action<bool> then);

    public ISimulationResult Run()
    {
        _cluster.Revive();
        if (_cluster.Settle(_cluster.IsWhole, "start"))
        {
            _cluster.Ensemble!.Store.Put(
                ZnodePaths.Topic(Topic),
                """{"version":3,"topic_id":"cHJpY2VzLXRvcGljLWlkMQ","partitions":{"0":[1]}}""");
            _reactor.Post(new Turn(() => _entities.ForEach(static entity => entity.Begin())));
            Disturb();
            int[] before = [.. _entities.Select(static entity => entity.Acknowledged)];
            _cluster.Settle(
                () => _entities.Zip(before).All(static entry => entry.First.Acknowledged > entry.Second + 2),
                "take changes again");
        }

        return new Result(_world.Seed, _entities.Sum(static entity => entity.Acknowledged), _findings.All);
    }

    private static Request Configure(string key) => (client, isOn, then) =>
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new()
        {
            ResourceType = 2,
            ResourceName = Topic,
            Configs = [new() { Name = key, Value = "-1", ConfigOperation = (sbyte)(isOn ? 0 : 1) }],
        });
        ChangedEntity.Ask<IncrementalAlterConfigsResponse>(
            client, request, 1, static answer => answer.Responses[0].ErrorCode == 0, then);
    };

    private static void SetQuota(ClusterClient client, bool isOn, Action<bool> then)
    {
        AlterClientQuotasRequest request = new();
        request.Entries.Add(new()
        {
            Entity = [new() { EntityType = "user", EntityName = "u" }],
            Ops = [new() { Key = "producer_byte_rate", Value = 7, Remove = !isOn }],
        });
        ChangedEntity.Ask<AlterClientQuotasResponse>(
            client, request, 1, static answer => answer.Entries[0].ErrorCode == 0, then);
    }

    /// <summary>That a credential is not found says as much about the tree as that it was deleted.</summary>
    private static void SetCredential(ClusterClient client, bool isOn, Action<bool> then)
    {
        AlterUserScramCredentialsRequest request = isOn
            ? new() { Upsertions = [new() { Name = "u", Mechanism = 1, Iterations = 4096, SaltedPassword = [1] }] }
            : new() { Deletions = [new() { Name = "u", Mechanism = 1 }] };
        ChangedEntity.Ask<AlterUserScramCredentialsResponse>(
            client,
            request,
            0,
            static answer => (ErrorCode)answer.Results[0].ErrorCode is ErrorCode.None or ErrorCode.ResourceNotFound,
            then);
    }

    private static Request Allow(string principal, string? filteredName) => (client, isOn, then) =>
    {
        if (isOn)
        {
            CreateAclsRequest creation = new();
            creation.Creations.Add(new()
            {
                ResourceType = 2,
                ResourceName = Topic,
                Principal = principal,
                Host = "*",
                Operation = 3,
                PermissionType = 3,
            });
            ChangedEntity.Ask<CreateAclsResponse>(
                client, creation, 3, static answer => answer.Results[0].ErrorCode == 0, then);
            return;
        }

        DeleteAclsRequest deletion = new();
        deletion.Filters.Add(new()
        {
            ResourceTypeFilter = 2,
            ResourceNameFilter = filteredName,
            PrincipalFilter = principal,
            HostFilter = null,
            Operation = 1,
            PermissionType = 1,
        });
        ChangedEntity.Ask<DeleteAclsResponse>(
            client, deletion, 3, static answer => answer.FilterResults[0].ErrorCode == 0, then);
    };

    private void Add(string path, string mark, Request request)
    {
        ClusterClient client = new(_reactor, _cluster, $"client-{_entities.Count}", _world.Random.Split(), _findings);
        _entities.Add(new ChangedEntity(client, _cluster.Ensemble!.Store, _world.Random.Split(), _findings)
        {
            Path = path,
            Mark = mark,
            Send = (isOn, then) => request(client, isOn, then),
        });
    }

    private void Disturb()
    {
        SimulatedRandom random = _world.Random;
        EnsembleFaults faults = new(_world, _cluster, _cluster.Ensemble!);
        for (int round = 0; round < 4; round++)
        {
            faults.Strike(Kinds[random.Next(Kinds.Length)], _cluster.Nodes[random.Next(_cluster.Nodes.Count)]);
            _world.RunFor(random.Between(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(6)));
            faults.Heal();
            _world.RunFor(TimeSpan.FromSeconds(1));
        }
    }

    private sealed record Result(ulong Seed, int Changes, IReadOnlyList<string> Findings) : ISimulationResult
    {
        public override string ToString() =>
            $"seed {Seed}: {Changes} changes" + string.Concat(
                Findings.Take(8).Select(static finding => $"\n    {finding}"));
    }
}
