using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>Faults that are aimed at the share group, because those of the nodes rarely hit these moments.</summary>
internal sealed class ShareFaults(
    SimulatedWorld world, SimulatedCluster cluster, ClusterPlan plan, ClusterClient admin)
{
    private const string SizeKey = "max.message.bytes";
    private const string TooSmall = "100";

    private readonly SimulatedRandom _random = world.Random.Split();

    /// <summary>Whether the dead-letter topic is to refuse all records as too large.</summary>
    public bool RefusesDeadLetters { get; set; }

    private IEnumerable<MetadataImage> Images =>
        cluster.Brokers.Where(static broker => broker.Node.IsRunning).Select(static broker => broker.Image);

    /// <summary>Applies <see cref="RefusesDeadLetters"/> again and again: requests can arrive late.</summary>
    public void ConfigureDeadLetterTopic()
    {
        ConfigResource topic = ConfigResource.Topic(ShareUsers.DeadLetterTopic);
        if (Images.All(image => image.ConfigsOf(topic).ContainsKey(SizeKey) == RefusesDeadLetters))
        {
            admin.Later(100, 300, ConfigureDeadLetterTopic);
            return;
        }

        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new()
        {
            ResourceType = (sbyte)topic.Type,
            ResourceName = topic.Name,
            Configs = [RefusesDeadLetters
                ? new() { Name = SizeKey, Value = TooSmall }
                : new() { Name = SizeKey, ConfigOperation = 1, Value = null }],
        });
        admin.Ask<IncrementalAlterConfigsResponse>(
            admin.Any, request, 1, _ => admin.Later(300, 600, ConfigureDeadLetterTopic));
    }

    /// <param name="runFor">Runs the cluster for some time.</param>
    public void Strike(ClusterOperator clusterOperator, Action<TimeSpan> runFor)
    {
        RefusesDeadLetters = _random.OneIn(4);
        if ((plan.Kinds & (ClusterFaultKinds.Elections | ClusterFaultKinds.Reassignments)) != 0)
        {
            ReplaceStoringLeader(clusterOperator, runFor);
        }
    }

    /// <summary>A partition gets another leader while acknowledgements wait for the share coordinator.</summary>
    private void ReplaceStoringLeader(ClusterOperator clusterOperator, Action<TimeSpan> runFor)
    {
        (string topic, int partitions) = ClusterSimulation.Topics[0];
        int first = _random.Next(partitions);
        foreach (int number in Enumerable.Range(first, partitions).Select(number => number % partitions))
        {
            SharePartitionKey key = new(ShareUsers.Group, IdOf(topic), number);
            if (cluster.Newest(topic, number) is { HasLeader: true, Isr.Length: > 1, IsReassigning: false } partition
                && cluster.Newest("__share_group_state", key.StatePartition(ShareUsers.StatePartitions))
                    is { HasLeader: true } state
                && state.Leader != partition.Leader)
            {
                world.Links.Clog(NodeOf(partition.Leader), NodeOf(state.Leader), Milliseconds(1000, 3000));
                runFor(Milliseconds(100, 800));
                clusterOperator.Prefer(
                    topic,
                    number,
                    [.. partition.Replicas.ToArray().OrderBy(id => id == partition.Leader).Select(id => id.Value)]);
                return;
            }
        }
    }

    private Uuid IdOf(string topic) =>
        Images.SelectMany(static image => image.Topics.All).FirstOrDefault(item => item.Name == topic)?.Id ?? default;

    private SimulatedNode NodeOf(BrokerId id) => cluster.Nodes[id.Value - 1].Node;

    private TimeSpan Milliseconds(int least, int most) => TimeSpan.FromMilliseconds(_random.Between(least, most));
}
