using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>The client of a scenario: sends one request at a time, and runs the world until it is answered.</summary>
internal sealed class ScriptedClient(SimulatedWorld world)
{
    private readonly NodeSeams _seams = world.AddNode("client").Start();

    public void CreateTopic(
        SimulatedBroker node, string name, List<int> replicas, int? segmentBytes = null, int? minInSync = null)
    {
        CreateTopicsRequest.CreatableTopic topic = new() { Name = name, NumPartitions = -1, ReplicationFactor = -1 };
        topic.Assignments.Add(new() { BrokerIds = replicas });
        if (segmentBytes is not null)
        {
            topic.Configs.Add(new() { Name = "internal.segment.bytes", Value = $"{segmentBytes}" });
        }

        if (minInSync is not null)
        {
            topic.Configs.Add(new() { Name = "min.insync.replicas", Value = $"{minInSync}" });
        }

        CreateTopicsRequest request = new() { TimeoutMs = 5000, Topics = [topic] };
        Assert.Equal(0, Ask<CreateTopicsResponse>(node, request, 7).Topics[0].ErrorCode);
    }

    /// <summary>One record to partition 0.</summary>
    public (ErrorCode Error, long Offset) Produce(SimulatedBroker leader, string topic, short acks = -1)
    {
        byte[] batch = Values.ToBatch(new RecordBatchBuilder(SimulatedBroker.Codecs, 4096), new(), [1], _seams.Time);
        ProduceRequest request = new() { Acks = acks, TimeoutMs = 5000 };
        request.TopicData.Add(new() { Name = topic, PartitionData = [new() { Records = batch }] });
        var answer = Ask<ProduceResponse>(leader, request, 9).Responses[0].PartitionResponses[0];
        return ((ErrorCode)answer.ErrorCode, answer.BaseOffset);
    }

    public TResponse Ask<TResponse>(SimulatedBroker node, IApiMessage request, short version)
        where TResponse : class, IMessage<TResponse>, new() =>
        Assert.IsType<TResponse>(TryAsk<TResponse>(node, request, version));

    /// <summary>Null if the node closes the connection.</summary>
    public TResponse? TryAsk<TResponse>(SimulatedBroker node, IApiMessage request, short version)
        where TResponse : class, IMessage<TResponse>, new() =>
        TryAsk<TResponse>(Connect(node), request, version);

    public SimulatedClient Connect(SimulatedBroker node) =>
        new(_seams.Network.Reactors[0], node.Address, "operator", new Findings(world));

    /// <summary>On a connection that may have been used before.</summary>
    public TResponse? TryAsk<TResponse>(SimulatedClient client, IApiMessage request, short version)
        where TResponse : class, IMessage<TResponse>, new()
    {
        TResponse? answer = null;
        bool isOver = false;
        client.Reactor.Post(new Turn(() =>
            client.Send<TResponse>(request, version, told => (answer, isOver) = (told, true))));
        Assert.True(world.RunUntil(() => isOver, TimeSpan.FromSeconds(30)));
        return answer;
    }
}
