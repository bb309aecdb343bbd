using System.Buffers.Binary;
using System.Net;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Simulation;
using Barnabas.ZooKeeper;
using Role = Barnabas.Protocol.LeaderAndIsrRequest.LeaderAndIsrPartitionState;

namespace Barnabas.Broker.Tests;

/// <summary>
/// A machine with the real controller, and a broker without records that takes control requests as strictly as Apache
/// Kafka's. Partitions are named like <c>t-0</c>.
/// </summary>
internal sealed class ScriptedBroker(ControlRig rig, int id) : IConnectionAcceptor
{
    private const int Port = 9092;

    private int _controllerEpoch;

    public int Id => id;

    public SimulatedNode Machine { get; } = rig.World.AddNode($"broker-{id}");

    public ZooKeeperController Controller { get; private set; } = null!;

    public IMailbox Mailbox { get; private set; } = null!;

    public bool IsRunning { get; private set; }

    public long Epoch { get; private set; } = -1;

    /// <summary>The replicas on its disk, with the end of their logs.</summary>
    public SortedDictionary<string, long> Logs { get; } = [];

    /// <summary>Replicas whose directory has failed.</summary>
    public HashSet<string> Failed { get; } = [];

    /// <summary>Replicas that it had, and has no more.</summary>
    public HashSet<string> Lost { get; } = [];

    /// <summary>What it does for each of its replicas.</summary>
    public Dictionary<string, Role> Roles { get; } = [];

    /// <summary>What it would tell clients.</summary>
    public Dictionary<string, UpdateMetadataRequest.UpdateMetadataPartitionState> Cache { get; } = [];

    public List<int> LiveBrokers { get; private set; } = [];

    public List<(short Version, IApiMessage Request)> Requests { get; } = [];

    /// <param name="previousEpoch">What a Barnabas broker registers; null for one of Apache Kafka.</param>
    public void Start(long? previousEpoch)
    {
        Machine.Stop(SimulatedEnd.Kill);
        NodeSeams seams = Machine.Start();
        IsRunning = true;
        (_controllerEpoch, Epoch) = (0, -1);
        Roles.Clear();
        Cache.Clear();
        Requests.Clear();
        seams.Network.Listen(new IPEndPoint(Machine.Address, Port), this);
        Mailbox = seams.Scheduler.CreateMailbox("controller");
        ZooKeeperClient client = new(new ZooKeeperOptions(ZooKeeperAddress.Parse(rig.Ensemble.Connect)), seams);
        ReactorWorkspaces workspaces = new(seams.Network.Reactors, seams.Network.Reactors[0]);
        PeerNetwork peers = new(seams, workspaces, new PeerOptions());
        Controller = new ZooKeeperController(
            new ControllerContext(rig.OptionsOf(id, seams), client, peers, Mailbox, seams.Time)
            {
                Version = rig.Version,
                ListenerName = "PLAINTEXT",
                InterBrokerListenerName = "PLAINTEXT",
                FirstReactor = seams.Network.Reactors[0],
            });
        long session = 0;
        client.Subscribe(Mailbox, state =>
        {
            if (state.IsConnected && state.SessionId != session)
            {
                session = state.SessionId;
                Register(client, session, Epoch >= 0 && previousEpoch is not null ? Epoch : previousEpoch);
            }
        });
        client.Start();
    }

    /// <summary>Its session stays until it expires.</summary>
    public void Kill()
    {
        IsRunning = false;
        Machine.Stop(SimulatedEnd.Kill);
        // A simulated machine without any process may be silent, like one that is off.
        Machine.Start();
    }

    public IConnectionHandler Accept(IConnection connection) => new Listener(this, connection);

    private void Register(ZooKeeperClient client, long session, long? previousEpoch)
    {
        BrokerZnode znode = new([new Endpoint("PLAINTEXT", Machine.Address.ToString(), Port, 0)], null, 1)
        {
            PreviousEpoch = previousEpoch,
        };
        client.On(Mailbox, session).Create(ZnodePaths.Broker(new(id)), znode.Encode(), ZnodeMode.Ephemeral, made =>
        {
            Assert.True(made.IsOk, made.ToString());
            Epoch = made.Stat.Czxid;
            Controller.Start(session);
        });
    }

    private short Check(int controllerEpoch, long brokerEpoch)
    {
        if (controllerEpoch < _controllerEpoch || brokerEpoch < Epoch)
        {
            return (short)(brokerEpoch < Epoch ? ErrorCode.StaleBrokerEpoch : ErrorCode.StaleControllerEpoch);
        }

        _controllerEpoch = controllerEpoch;
        return 0;
    }

    private UpdateMetadataResponse Take(UpdateMetadataRequest request)
    {
        UpdateMetadataResponse response = new() { ErrorCode = Check(request.ControllerEpoch, request.BrokerEpoch) };
        LiveBrokers = response.ErrorCode == 0 ? request.LiveBrokers.ConvertAll(broker => broker.Id) : LiveBrokers;
        foreach (var topic in response.ErrorCode == 0 ? request.TopicStates : [])
        {
            foreach (var state in topic.PartitionStates)
            {
                string name = $"{topic.TopicName}-{state.PartitionIndex}";
                Cache[name] = state;
                _ = state.Leader == -2 && Cache.Remove(name);
            }
        }

        return response;
    }

    private LeaderAndIsrResponse Take(LeaderAndIsrRequest request)
    {
        LeaderAndIsrResponse response = new() { ErrorCode = Check(request.ControllerEpoch, request.BrokerEpoch) };
        foreach (var topic in response.ErrorCode == 0 ? request.TopicStates : [])
        {
            response.Topics.Add(new() { TopicId = topic.TopicId });
            foreach (Role role in topic.PartitionStates)
            {
                string name = $"{topic.TopicName}-{role.PartitionIndex}";
                response.Topics[^1].PartitionErrors.Add(
                    new() { PartitionIndex = role.PartitionIndex, ErrorCode = (short)Take(name, role) });
                if (role.Leader < 0 && rig.IsBarnabas(id) && !Failed.Contains(name))
                {
                    response.ReplicaLogs.Add(new()
                    {
                        TopicId = topic.TopicId,
                        PartitionIndex = role.PartitionIndex,
                        CurrentLeaderEpoch = role.LeaderEpoch,
                        State = (sbyte)(Lost.Contains(name) ? ReplicaLogState.Lost : ReplicaLogState.Online),
                        LogEndOffset = Logs.GetValueOrDefault(name),
                    });
                }
            }
        }

        return response;
    }

    private ErrorCode Take(string name, Role role)
    {
        Assert.True(role.Leader < 0 || LiveBrokers.Contains(role.Leader), $"The leader of {name} is not known.");
        if (Failed.Contains(name) || (Lost.Contains(name) && role.Leader == id && role.LeaderRecoveryState == 0))
        {
            return ErrorCode.KafkaStorageError;
        }

        if (Roles.TryGetValue(name, out Role? known) && role.LeaderEpoch <= known.LeaderEpoch)
        {
            return ErrorCode.StaleControllerEpoch;
        }

        Roles[name] = role;
        if (role.Leader >= 0)
        {
            Lost.Remove(name);
            Logs.TryAdd(name, 0);
        }

        return ErrorCode.None;
    }

    private StopReplicaResponse Take(StopReplicaRequest request)
    {
        StopReplicaResponse response = new() { ErrorCode = Check(request.ControllerEpoch, request.BrokerEpoch) };
        foreach (var topic in response.ErrorCode == 0 ? request.TopicStates : [])
        {
            foreach (var stop in topic.PartitionStates)
            {
                string name = $"{topic.TopicName}-{stop.PartitionIndex}";
                ErrorCode error = Failed.Contains(name) ? ErrorCode.KafkaStorageError
                    : stop.LeaderEpoch >= 0 && stop.LeaderEpoch < Roles.GetValueOrDefault(name)?.LeaderEpoch
                        ? ErrorCode.FencedLeaderEpoch
                        : ErrorCode.None;
                response.PartitionErrors.Add(new()
                {
                    TopicName = topic.TopicName,
                    PartitionIndex = stop.PartitionIndex,
                    ErrorCode = (short)error,
                });
                _ = error == ErrorCode.None && Roles.Remove(name) | (stop.DeletePartition && Logs.Remove(name));
            }
        }

        return response;
    }

    private IApiMessage Answer(ApiKey api, short version, ReadOnlyMemory<byte> body)
    {
        T Read<T>()
            where T : class, IApiMessage, IMessage<T>, new()
        {
            Assert.True(MessageBytes.TryRead(body, version, out T? request));
            Requests.Add((version, request));
            return request;
        }

        return api switch
        {
            ApiKey.LeaderAndIsr => Take(Read<LeaderAndIsrRequest>()),
            ApiKey.UpdateMetadata => Take(Read<UpdateMetadataRequest>()),
            ApiKey.StopReplica => Take(Read<StopReplicaRequest>()),
            _ => new ApiVersionsResponse { ApiKeys = [Range(4, 7), Range(5, 4), Range(6, 8), Range(18, 3)] },
        };
    }

    private static ApiVersionsResponse.ApiVersion Range(short key, short highest) =>
        new() { ApiKey = key, MaxVersion = highest };

    private sealed class Listener(ScriptedBroker broker, IConnection connection) : IConnectionHandler
    {
        private readonly PacketStream _frames = new(connection);

        public void OnReadable()
        {
            bool isOpen = _frames.Receive();
            while (_frames.TryTake(int.MaxValue, out ReadOnlyMemory<byte> frame, out _))
            {
                var api = (ApiKey)BinaryPrimitives.ReadInt16BigEndian(frame.Span);
                short version = BinaryPrimitives.ReadInt16BigEndian(frame.Span[2..]);
                // Behind the client id come the empty tagged fields of the header.
                int start = 10 + BinaryPrimitives.ReadInt16BigEndian(frame.Span[8..]) + 1;
                byte[] header = api == ApiKey.ApiVersions ? [.. frame.Span[4..8]] : [.. frame.Span[4..8], 0];
                _frames.Write(header, broker.Answer(api, version, frame[start..].ToArray()).ToBytes(version));
            }

            _frames.Flush();
            if (!isOpen)
            {
                connection.Close();
            }
        }

        public void OnWritable() => _frames.Flush();

        public void OnClosed() => connection.Close();
    }
}
