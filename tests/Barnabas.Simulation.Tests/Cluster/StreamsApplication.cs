namespace Barnabas.Simulation.Tests;

/// <summary>The members of a streams group, in two processes.</summary>
internal sealed class StreamsApplication
{
    private const int Processes = 2;

    private readonly SimulatedCluster _cluster;
    private readonly List<StreamsGroupMember> _members = [];

    public StreamsApplication(
        int members,
        Func<string, ClusterClient> newClient,
        SimulatedWorld world,
        SimulatedCluster cluster,
        Findings findings)
    {
        _cluster = cluster;
        PartitionOwners NewOwners(string rule) =>
            new("streams", SimulatedCluster.ConsumerSession, world, cluster, findings) { Rule = rule };
        PartitionOwners owners = NewOwners("I-115");
        PartitionOwners[] inProcess = [.. Enumerable.Range(0, Processes).Select(_ => NewOwners("I-116"))];
        for (int i = 0; i < members; i++)
        {
            _members.Add(new StreamsGroupMember(
                newClient($"streams-{i}"),
                owners,
                inProcess[i % Processes],
                i % Processes,
                ClusterSimulation.Topics[0].Name,
                world.Random.Split(),
                findings));
        }
    }

    public IReadOnlyList<IGroupMember> Members => _members;

    /// <summary>False if there are no members, or the cluster has no streams groups at the moment.</summary>
    public bool CanRun => _members.Count > 0 && _cluster.Nodes.TrueForAll(
        static node => node.Image.Features.GetValueOrDefault("streams.version") > 0);

    /// <summary>True if there is one standby for each task.</summary>
    public bool HasStandbys =>
        _members.Sum(static member => member.StandbyCount) == ClusterSimulation.Topics[0].Partitions;
}
