using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ControllerBench;

/// <summary>The active controller, and one node that replays its records. All others would do the same work.</summary>
internal sealed class SimulatedCluster
{
    private const string ClusterId = "MkU3OEVBNTcwNTJENDM2Qk";

    private readonly Surroundings _surroundings = new();
    private readonly ControllerCore _core;
    private readonly List<List<byte[]>> _unreplayed = [];
    private readonly MetadataReplay _node = new(MetadataImage.Empty);
    private MonotonicTime _now = new(TimeSpan.TicksPerHour);

    public SimulatedCluster()
    {
        ControllerOptions options = new()
        {
            ClusterId = ClusterId,
            NodeId = new BrokerId(100_000),
            BrokerSessionTimeout = TimeSpan.FromDays(1),
        };
        _core = new ControllerCore(options, _surroundings, _surroundings, _surroundings);
        _node.Skip(0, epoch: 1, timestampMs: 0);
        _node.Publish();
        Activate();
    }

    public MetadataImage Image => _core.Image;

    public static double CpuMs(Action work)
    {
        TimeSpan before = Environment.CpuUsage.TotalTime;
        work();
        return (Environment.CpuUsage.TotalTime - before).TotalMilliseconds;
    }

    /// <summary>The average cost of an event, which gets the number of its repetition.</summary>
    public Cost Measure(string name, int times, Action<int> happen)
    {
        Replay();
        double controller = CpuMs(() =>
        {
            for (int i = 0; i < times; i++)
            {
                happen(i);
            }
        });
        double records = _unreplayed.Sum(static step => step.Count);
        double bytes = _unreplayed.Sum(static step => step.Sum(static record => (long)record.Length));
        double node = records == 0 ? 0 : CpuMs(Replay);
        return new Cost(name, controller / times, node / times, records / times, bytes / times);
    }

    /// <summary>The node catches up. Then it shares its image with the controller, as in a real process.</summary>
    public void Replay()
    {
        foreach (List<byte[]> step in _unreplayed)
        {
            step.ForEach(bytes => _node.Replay(Decode(bytes), _node.NextOffset, epoch: 1, timestampMs: 0));
            _node.Publish();
        }

        _unreplayed.Clear();
        _core.OnCommitted(_node.Image);
    }

    public static IRecordMessage Decode(byte[] bytes) =>
        MetadataRecordCodec.TryRead(bytes, out MessageAndVersion record) == RecordDecoding.Ok
            ? record.Message
            : throw new InvalidOperationException("A record cannot be decoded.");

    /// <summary>The node, which has replayed the whole log, becomes the active controller.</summary>
    public void Activate()
    {
        _core.Deactivate();
        Dictionary<string, short> features = Feature.All.ToDictionary(
            static feature => feature.Name, static feature => feature.DefaultLevel(MetadataVersion.LatestProduction));
        BootstrapMetadata first = BootstrapMetadata.FromFeatures(MetadataVersion.LatestProduction, features, [], "");
        Append(_core.Activate(_node, epoch: 1, _node.NextOffset, first, _now));
    }

    public T Run<T>(T command)
        where T : ControllerCommand
    {
        Append(_core.Step(command, _now));
        // The driver asks after each turn.
        _core.NextDeadline();
        return command.Error == ErrorCode.None
            ? command
            : throw new InvalidOperationException($"{typeof(T).Name} has failed with {command.Error}.");
    }

    /// <summary>Lets time pass, and runs the controller's periodic work until it has none.</summary>
    public void Pass(TimeSpan time)
    {
        for (_now += time; _core.NextDeadline() < _now + TimeSpan.FromMilliseconds(100);)
        {
            _now = _core.NextDeadline() > _now ? _core.NextDeadline() : _now;
            Append(_core.Tick(_now));
        }
    }

    public void Register(int broker)
    {
        BrokerRegistrationRequest request = new()
        {
            BrokerId = broker,
            ClusterId = ClusterId,
            IncarnationId = Uuid.Random(_surroundings),
            PreviousBrokerEpoch = -1,
            LogDirs = [new Uuid(broker + 1, 1000)],
            Listeners = [new() { Name = "PLAINTEXT", Host = "localhost", Port = 9092 }],
        };
        foreach ((string name, VersionRange range) in Feature.SupportedByThisSoftware())
        {
            request.Features.Add(
                new() { Name = name, MinSupportedVersion = range.Min, MaxSupportedVersion = range.Max });
        }

        Run(new RegisterBrokerCommand(request));
    }

    public BrokerHeartbeatRequest Heartbeat(int broker, bool wantShutDown = false) => new()
    {
        BrokerId = broker,
        BrokerEpoch = EpochOf(new BrokerId(broker)),
        CurrentMetadataOffset = _core.NextOffset - 1,
        WantShutDown = wantShutDown,
    };

    public long EpochOf(BrokerId broker) => Image.Brokers[broker].Epoch;

    private void Append(ControllerStep step)
    {
        if (step.Records.Count > 0)
        {
            _unreplayed.Add([.. step.Records.Select(MetadataRecordCodec.ToBytes)]);
        }

        _core.OnAppended();
    }
}
