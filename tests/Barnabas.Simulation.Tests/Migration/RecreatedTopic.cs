using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A topic that is deleted and created again during dual write while its broker is frozen. It must never serve records
/// of the earlier topic, and must keep those that it has acknowledged.
/// </summary>
internal sealed class RecreatedTopic(
    SimulatedCluster cluster, MigratingQuorum quorum, Findings findings, Action<string>? listener)
{
    private const string Name = "recreated";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly SimulatedRandom _random = quorum.World.Random.Split();
    private readonly RecordBatchBuilder _builder = new(SimulatedBroker.Codecs, 4096);
    private readonly List<(long Offset, long Value)> _acknowledged = [];
    private Uuid _id;
    private long _made;

    /// <summary>The last value that was sent to an earlier topic.</summary>
    private long _earlier;

    public void Recreate(SimulatedBroker frozen)
    {
        Delete();
        Create(frozen);
        Write();
        listener?.Invoke($"node {frozen.Id} is frozen, and {Name} is deleted and created again");
        quorum.World.Links.Isolate(frozen.Node);
        Delete();
        bool isCreated = TryCreate(frozen);
        // Some pauses outlast the broker's session, after which it gets the whole state instead of the changes.
        quorum.World.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(25)));
        listener?.Invoke($"node {frozen.Id} continues");
        quorum.World.Links.HealAll();
        if (!isCreated)
        {
            Create(frozen);
        }

        Write();
        Audit();
    }

    public void Audit()
    {
        if (_acknowledged.Count == 0)
        {
            return;
        }

        List<(long Offset, long Value)> seen = [];
        long next = 0;
        Repeat("serve its records", leader =>
        {
            FetchRequest.FetchPartition partition = new() { FetchOffset = next, PartitionMaxBytes = 1 << 20 };
            FetchRequest request =
                new() { MaxBytes = 1 << 20, Topics = [new() { Topic = Name, Partitions = [partition] }] };
            if (Ask<FetchResponse>(leader, request, 12)?.Responses is not [{ Partitions: [{ ErrorCode: 0 } data] }])
            {
                return false;
            }

            next = CommittedRecords.Read(data, next, seen, findings, Name);
            return next >= data.HighWatermark;
        });
        findings.Require(seen.TrueForAll(entry => entry.Value > _earlier), $"{Name} serves records of a deleted topic");
        findings.Require(_acknowledged.TrueForAll(seen.Contains), $"{Name} has lost acknowledged records");
    }

    private void Delete()
    {
        DeleteTopicsRequest deletion = new() { TimeoutMs = 5000, Topics = [new() { Name = Name }] };
        quorum.Ask<DeleteTopicsResponse>(deletion, 6, static answer => answer.Responses[0].ErrorCode);
    }

    private void Create(SimulatedBroker replica)
    {
        MonotonicTime deadline = quorum.World.Now + SimulatedCluster.RecoversWithin;
        while (!TryCreate(replica))
        {
            Assert.True(quorum.World.Now < deadline, $"{Name} cannot be created");
            quorum.World.RunFor(RetryInterval);
        }
    }

    /// <summary>False while the broker is fenced, or has not seen the deletion.</summary>
    private bool TryCreate(SimulatedBroker replica)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = Name, NumPartitions = -1, ReplicationFactor = -1 };
        topic.Assignments.Add(new() { BrokerIds = [replica.Id] });
        topic.Configs.Add(new() { Name = "min.insync.replicas", Value = "1" });
        CreateTopicsResponse.CreatableTopicResult result = quorum.Ask<CreateTopicsResponse>(
            new CreateTopicsRequest { TimeoutMs = 5000, Topics = [topic] },
            7,
            static answer => answer.Topics[0].ErrorCode).Topics[0];
        if ((ErrorCode)result.ErrorCode is ErrorCode.RequestTimedOut or ErrorCode.InvalidReplicaAssignment)
        {
            return false;
        }

        Assert.True(result.ErrorCode == 0, result.ErrorMessage);
        (_id, _earlier) = (result.TopicId, _made);
        _acknowledged.Clear();
        return true;
    }

    private void Write() => Repeat("take records", leader =>
    {
        byte[] batch = Values.ToBatch(_builder, new RecordBatchTemplate(), [++_made], quorum.Time);
        ProduceRequest request = new() { Acks = -1, TimeoutMs = 2000 };
        request.TopicData.Add(new() { Name = Name, PartitionData = [new() { Records = batch }] });
        if (Ask<ProduceResponse>(leader, request, 9)?.Responses[0].PartitionResponses[0] is { ErrorCode: 0 } result)
        {
            _acknowledged.Add((result.BaseOffset, _made));
        }

        return _acknowledged.Count >= 3;
    });

    /// <summary>Runs a step until it returns true, with a broker that calls itself the leader of this topic.</summary>
    private void Repeat(string what, Func<SimulatedBroker, bool> step)
    {
        MonotonicTime deadline = quorum.World.Now + SimulatedCluster.RecoversWithin;
        while (cluster.Nodes.Find(Leads) is not { } leader || !step(leader))
        {
            if (quorum.World.Now >= deadline)
            {
                Assert.Fail($"{Name} does not {what}: {cluster.Describe()}");
            }

            quorum.World.RunFor(RetryInterval);
        }
    }

    private bool Leads(SimulatedBroker node) =>
        node.IsReady && node.Image.FindPartition(new TopicIdPartition(_id, 0))?.Leader.Value == node.Id;

    private TResponse? Ask<TResponse>(SimulatedBroker broker, IApiMessage request, short version)
        where TResponse : class, IMessage<TResponse>, new() =>
        quorum.AskOnce<TResponse>(broker.Address, request, version);
}
