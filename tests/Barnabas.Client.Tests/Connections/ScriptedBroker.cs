using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>
/// A cluster of one broker on loopback, for what real ones seldom answer. The test says how requests are answered;
/// handshakes, metadata and the search for coordinators are answered already.
/// </summary>
internal sealed class ScriptedBroker : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentDictionary<ApiKey, Func<byte[], short, IMessage?>> _answers = new();
    private readonly ConcurrentBag<Socket> _connections = [];
    private readonly ConcurrentBag<Task> _served = [];
    private readonly Task _accepting;

    private ScriptedBroker(MetadataResponse.MetadataResponseTopic[] topics)
    {
        Topics = topics;
        _listener.Start();
        On<ApiVersionsRequest>(static _ => FakePeer.AllVersions());
        On<MetadataRequest>(_ => Metadata());
        On<FindCoordinatorRequest>(Coordinator);
        // By polling, for the reasons that SocketListener gives.
        Socket server = _listener.Server;
        server.Blocking = false;
        _accepting = Task.Factory.StartNew(
            () => AcceptAll(server), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public static ScriptedBroker Start(params MetadataResponse.MetadataResponseTopic[] topics) => new(topics);

    public string Address => $"127.0.0.1:{Port}";

    /// <summary>What the metadata contains.</summary>
    public IReadOnlyList<MetadataResponse.MetadataResponseTopic> Topics { get; set; }

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>A topic with the leader of each partition; -1 for one that has none.</summary>
    public static MetadataResponse.MetadataResponseTopic Topic(string name, int leaderEpoch, params int[] leaders) =>
        new()
        {
            Name = name,
            TopicId = new Uuid(1, name[0]),
            Partitions =
            [
                .. leaders.Select((leader, index) => new MetadataResponse.MetadataResponsePartition
                {
                    PartitionIndex = index,
                    LeaderId = leader,
                    LeaderEpoch = leaderEpoch,
                }),
            ],
        };

    /// <summary>The answer to records of one partition that are written.</summary>
    public static ProduceResponse Accept(ProduceRequest request) => new()
    {
        Responses =
        [
            new ProduceResponse.TopicProduceResponse
            {
                Name = request.TopicData[0].Name,
                TopicId = request.TopicData[0].TopicId,
                PartitionResponses = [new ProduceResponse.PartitionProduceResponse()],
            },
        ],
    };

    /// <summary>
    /// Answers all requests of one API from now on; null leaves a request without an answer. Called on any thread.
    /// </summary>
    public void On<TRequest>(Func<TRequest, IMessage?> answer)
        where TRequest : class, IMessage<TRequest>, IApiMessage, new() =>
        _answers[new TRequest().ApiKey] = (body, version) =>
        {
            KafkaReader reader = new(body.AsMemory());
            new RequestHeader().Read(ref reader, ApiKeys.Get(new TRequest().ApiKey).RequestHeaderVersion(version));
            TRequest request = new();
            request.Read(ref reader, version);
            Assert.False(reader.Failed);
            return answer(request);
        };

    public MetadataResponse Metadata() => new()
    {
        Brokers = { new MetadataResponse.MetadataResponseBroker { NodeId = 1, Host = "127.0.0.1", Port = Port } },
        ControllerId = 1,
        Topics = [.. Topics],
    };

    /// <summary>The answer to the search for coordinators: this broker.</summary>
    public FindCoordinatorResponse Coordinator(FindCoordinatorRequest request) => new()
    {
        Coordinators =
        [
            .. request.CoordinatorKeys.Select(key => new FindCoordinatorResponse.Coordinator
            {
                Key = key,
                NodeId = 1,
                Host = "127.0.0.1",
                Port = Port,
            }),
        ],
    };

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _accepting;
        foreach (Socket connection in _connections)
        {
            connection.Dispose();
        }

        await Task.WhenAll(_served);
    }

    private void AcceptAll(Socket server)
    {
        try
        {
            while (true)
            {
                if (server.Poll(TimeSpan.FromMilliseconds(200), SelectMode.SelectRead))
                {
                    Socket socket = server.Accept();
                    socket.Blocking = true;
                    _connections.Add(socket);
                    _served.Add(ServeAsync(socket));
                }
            }
        }
        catch (Exception error) when (error is SocketException or InvalidOperationException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        try
        {
            await using NetworkStream stream = new(socket, ownsSocket: true);
            byte[] length = new byte[sizeof(int)];
            while (true)
            {
                await stream.ReadExactlyAsync(length);
                byte[] body = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
                await stream.ReadExactlyAsync(body);
                FakePeer.Request request = new(
                    (ApiKey)BinaryPrimitives.ReadInt16BigEndian(body),
                    BinaryPrimitives.ReadInt16BigEndian(body.AsSpan(2)),
                    BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(4)));
                if (_answers[request.Key](body, request.Version) is { } response)
                {
                    await stream.WriteAsync(FakePeer.Frame(request, response, request.Version));
                }
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The client has closed the connection, or the test is over.
        }
    }
}
