using Barnabas.Kernel;
using Xunit.Sdk;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// One partition in any <see cref="ClusterMode"/>, whose replicas stop, crash, expire and are given up by unclean
/// elections, in a random order. No disk loses an acknowledged record. So every leader must serve those that the
/// operator's last election has kept and all later ones, and must not use their offsets again (I-13, I-49).
/// </summary>
internal sealed class ElectionSimulation
{
    private const int Steps = 60;

    private readonly ulong _seed;
    private readonly Action<string>? _trace;
    private readonly SimulatedRandom _random;
    private readonly ModeRig _rig;
    private readonly List<int> _brokers;
    private readonly bool _flushes;
    private readonly SortedSet<int> _running;
    private readonly List<string> _steps = [];

    /// <summary>Also those that were given up: another election may bring them back.</summary>
    private readonly List<(long Offset, long Timestamp)> _history = [];

    /// <summary>Those that every leader must serve.</summary>
    private readonly List<(long Offset, long Timestamp)> _acknowledged = [];
    private long _acknowledgedEnd;

    public ElectionSimulation(ulong seed, Action<string>? trace = null)
    {
        (_seed, _trace) = (seed, trace);
        _random = new SimulatedRandom(seed).Split();
        _brokers = [.. Enumerable.Range(1, 2 + _random.Next(2))];
        _running = [.. _brokers];
        _flushes = _random.OneIn(3);
        ClusterMode mode = Enum.GetValues<ClusterMode>()[_random.Next(4)];
        _rig = new ModeRig(mode, _brokers, _flushes ? "log.flush.interval.messages=1" : "");
        Note($"{mode}, {_brokers.Count} brokers{(_flushes ? ", flushes first" : "")}");
    }

    private bool IsServed => _running.Contains(_rig.Leader) && _rig.Served is not null;

    public StepsResult Run()
    {
        try
        {
            for (int step = 0; step < Steps; step++)
            {
                Act();
                Check();
            }

            _brokers.Except(_running).ToList().ForEach(Start);
            CheckEveryReplica();
            return new StepsResult(_seed, [], _steps);
        }
        catch (XunitException failure)
        {
            _brokers.ForEach(broker => _rig[broker].Events.ForEach(line => _trace?.Invoke($"{broker}: {line}")));
            Findings findings = new(_rig.World);
            findings.Add(failure.Message);
            return new StepsResult(_seed, findings.All, _steps);
        }
    }

    private void Act()
    {
        int broker = _brokers[_random.Next(_brokers.Count)];
        int choice = _random.Next(10);
        if (IsServed && choice < 4)
        {
            if (choice == 0)
            {
                Expire();
            }

            Enumerable.Range(0, _random.Next(6)).ToList().ForEach(_ => Produce());
            if (IsServed && _running.Count < _brokers.Count && _random.OneIn(2))
            {
                // Before any checkpoint.
                End(_rig.Leader);
            }
        }
        else if (_rig.Leader < 0 && _running.Count > 0 && choice < 5)
        {
            Elect();
        }
        else if (broker == 1 && _running.Contains(broker) && choice == 9)
        {
            Move();
        }
        else if (_running.Contains(broker))
        {
            End(broker);
        }
        else
        {
            Start(broker);
        }
    }

    private void Produce()
    {
        _rig.World.RunFor(TimeSpan.FromMilliseconds(10));
        if (IsServed && (_rig.NowMs, _rig.Leader) is var (now, leader) && _rig.TryAppend() is (ErrorCode.None, long at))
        {
            // The leader may change right after its response.
            _acknowledgedEnd = Math.Max(at + 1, _rig.Served?.End ?? 0);
            _history.Add((at, now));
            _acknowledged.Add(_history[^1]);
            Note($"{leader} acknowledges offset {at}");
        }
    }

    private void Expire()
    {
        // A leader that has just crashed is still in the metadata.
        _rig.World.RunFor(TimeSpan.FromSeconds(30));
        if (IsServed)
        {
            _rig.Expire();
            _acknowledged.Clear();
            _history.Clear();
            Note("all records expire");
        }
    }

    private void Elect()
    {
        _rig.World.RunFor(TimeSpan.FromSeconds(30));
        if (_rig.Leader < 0)
        {
            _rig.TryElectUncleanly();
            _acknowledged.Clear();
            _acknowledgedEnd = IsServed ? _rig.Served!.Value.End : 0;
            _acknowledged.AddRange(_history.Where(record => _acknowledgedEnd > 0 && Serves(record)));
            Note($"the operator elects {_rig.Leader}");
        }
    }

    private void Move()
    {
        string directory = _rig[1].Node.Disk.DirectoryExists($"{ModeRig.Home}/t-0") ? ModeRig.Kept : ModeRig.Home;
        Note($"1 moves its log to {directory}");
        _rig.Move(directory);
    }

    private void End(int broker)
    {
        _running.Remove(broker);
        if (_random.OneIn(3))
        {
            Note($"{broker} stops");
            _rig.Stop(broker);
            return;
        }

        SimulatedEnd end = _flushes && _random.OneIn(2) ? SimulatedEnd.PowerLoss : SimulatedEnd.Kill;
        Note($"{broker} ends by {end}");
        _rig.Crash(broker, end);
        _rig.World.RunFor(TimeSpan.FromSeconds(30 * _random.Next(2)));
    }

    private void Start(int broker)
    {
        // As after an earlier release, or a restart at the leader's log start.
        bool lacksEpochs = _random.OneIn(3);
        if (lacksEpochs)
        {
            _rig.RemoveEpochs(broker);
        }

        if (_random.OneIn(2))
        {
            Note($"{broker} loses its proofs");
            _rig.RemoveProofs(broker);
        }

        Note($"{broker} starts{(lacksEpochs ? " without its epochs" : "")}");
        _rig.Start(broker);
        _running.Add(broker);
    }

    private void Check()
    {
        if (!IsServed)
        {
            return;
        }

        int leader = _rig.Leader;
        (long start, long end) = _rig.Served!.Value;
        string serves = $"{leader} serves offsets {start} to {end}";
        _trace?.Invoke(serves);
        Assert.True(end >= _acknowledgedEnd, $"{serves}, but had reached {_acknowledgedEnd}");
        int missing = _acknowledged.FindIndex(record => !Serves(record));
        if (missing < 0)
        {
            return;
        }

        // The preferred replica may have taken over between two requests.
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.True(_rig.Leader != leader && IsServed, $"{serves}, without that at {_acknowledged[missing].Offset}");
        Check();
    }

    /// <summary>A record is known by its timestamp.</summary>
    private bool Serves((long Offset, long Timestamp) record) =>
        _rig.OffsetAt(record.Timestamp) == record.Offset && _rig.OffsetAt(record.Timestamp + 1) != record.Offset;

    private void CheckEveryReplica()
    {
        _rig.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.True(_rig.InSync == _brokers.Count, $"only {_rig.InSync} replicas are in sync");
        while (_running.Count > 0)
        {
            Assert.True(IsServed, "the partition is not served");
            Check();
            Note($"{_rig.Leader} stops");
            _running.Remove(_rig.Leader);
            _rig.Stop(_rig.Leader);
        }
    }

    private void Note(string step)
    {
        _steps.Add(step);
        _trace?.Invoke(step);
    }
}
