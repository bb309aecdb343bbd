using System.Net;
using Barnabas.Kernel;

namespace Barnabas.Simulation;

/// <summary>
/// A simulation in one thread: nodes with mailboxes, clocks, disks and links, driven by a heap of events in virtual
/// time. All randomness comes from the seed, so a run can be repeated exactly; the trace hash proves it.
/// </summary>
/// <remarks>
/// <para>
/// Fault model of time and order. Time advances only from event to event. Every turn of a mailbox is delayed at random,
/// mostly a little, sometimes long enough to cause timeouts. Events of the same time run in the order in which they
/// were scheduled.
/// </para>
/// <para>
/// Fault model of nodes. A process can be killed: its mailboxes, timers and memory disappear between two events, its
/// connections are reset, its disk keeps everything that was written. A machine can lose power: the disk also loses
/// unsynced bytes and names (see <see cref="SimulatedDisk"/>), and the peers of its connections are not notified. No
/// event of an ended process runs. To end a process within a turn, <see cref="SimulatedDisk.CrashAfter"/> crashes it
/// between any two disk calls, or within one. A process can be paused; its events then wait.
/// </para>
/// <para>
/// Not modelled: clock drift, memory errors, Byzantine nodes.
/// </para>
/// </remarks>
public sealed class SimulatedWorld
{
    private readonly SimulatedEventQueue _events = new();
    private readonly List<SimulatedNode> _nodes = [];
    private long _now;
    private long _sequence;
    private long _connections;

    public SimulatedWorld(ulong seed, SimulatedWorldOptions? options = null)
    {
        Seed = seed;
        Options = options ?? new SimulatedWorldOptions();
        Random = new SimulatedRandom(seed);
        Links = new SimulatedLinks(this);
    }

    public ulong Seed { get; }

    public SimulatedWorldOptions Options { get; }

    /// <summary>The random number generator of the world. Tests may use it for their own decisions.</summary>
    public SimulatedRandom Random { get; }

    public SimulatedTrace Trace { get; } = new();

    /// <summary>The links between the nodes, and how to cut them.</summary>
    public SimulatedLinks Links { get; }

    public IReadOnlyList<SimulatedNode> Nodes => _nodes;

    /// <summary>Virtual time since the world began.</summary>
    public MonotonicTime Now => new(_now);

    internal IMailbox? Current { get; set; }

    /// <summary>Adds a machine. It has the address 10.0.0.1, 10.0.0.2 and so on, and does nothing until it is
    /// started.</summary>
    public SimulatedNode AddNode(string name, SimulatedDiskOptions? disk = null)
    {
        IPAddress address = new([10, 0, (byte)(_nodes.Count >> 8), (byte)(_nodes.Count + 1)]);
        SimulatedNode node = new(this, _nodes.Count, name, address, disk ?? new SimulatedDiskOptions());
        _nodes.Add(node);
        return node;
    }

    /// <summary>Schedules an action of the test itself: a fault, a client without a node, a check.</summary>
    public void After(TimeSpan delay, Action action) => Plan(delay, null, action);

    /// <summary>Runs the next event; false if there is none.</summary>
    public bool Step() => Step(long.MaxValue);

    /// <summary>Runs all events within a span of virtual time.</summary>
    public void RunFor(TimeSpan time)
    {
        long end = _now + time.Ticks;
        while (Step(end))
        {
        }

        _now = Math.Max(_now, end);
    }

    /// <summary>
    /// Runs until the condition holds, which is checked after each event. False if the time has passed without it.
    /// </summary>
    public bool RunUntil(Func<bool> condition, TimeSpan atMost)
    {
        long end = _now + atMost.Ticks;
        while (!condition())
        {
            if (!Step(end))
            {
                _now = Math.Max(_now, end);
                return condition();
            }
        }

        return true;
    }

    internal SimulatedEvent Plan(TimeSpan delay, SimulatedLife? life, Action action)
    {
        Invariant.That(delay >= TimeSpan.Zero);
        SimulatedEvent planned = new(_now + delay.Ticks, _sequence++, life, action);
        _events.Add(planned);
        return planned;
    }

    internal void Cancel(SimulatedEvent planned) => _events.Remove(planned);

    internal long NextConnectionId() => ++_connections;

    internal TimeSpan DrawPostDelay() => Random.OneIn(Options.StallOneIn)
        ? Random.Between(TimeSpan.Zero, Options.StallMax)
        : Random.Between(TimeSpan.Zero, Options.PostDelayMax);

    private bool Step(long end)
    {
        while (_events.First is { } next && next.At <= end)
        {
            Invariant.That(next.At >= _now);
            _events.Remove(next);
            _now = next.At;
            if (next.Run())
            {
                Trace.Record(SimulatedTraceKind.Event, next.At, next.Sequence);
                return true;
            }
        }

        return false;
    }
}
