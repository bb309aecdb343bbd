using Barnabas.Kernel;

namespace Barnabas.Simulation;

/// <summary>
/// Which machines of a simulated world can reach each other. A partition may be one-way; what is sent is held back
/// until it heals.
/// </summary>
public sealed class SimulatedLinks
{
    private readonly SimulatedWorld _world;
    private readonly HashSet<(int From, int To)> _cuts = [];
    private readonly HashSet<(int From, int To)> _rejections = [];
    private readonly HashSet<(int From, int To)> _blocks = [];

    internal SimulatedLinks(SimulatedWorld world)
    {
        _world = world;
    }

    /// <summary>Holds back everything from one machine to the other until <see cref="Heal"/>.</summary>
    public void CutOneWay(SimulatedNode from, SimulatedNode to)
    {
        _world.Trace.Record(SimulatedTraceKind.Link, from.Index, to.Index);
        _cuts.Add((from.Index, to.Index));
    }

    public void Cut(SimulatedNode one, SimulatedNode other)
    {
        CutOneWay(one, other);
        CutOneWay(other, one);
    }

    /// <summary>Refuses new connections from one machine to the other until <see cref="Heal"/>.</summary>
    public void Reject(SimulatedNode from, SimulatedNode to)
    {
        _world.Trace.Record(SimulatedTraceKind.Link, from.Index, to.Index);
        _rejections.Add((from.Index, to.Index));
    }

    /// <summary>Cuts only the connections that one machine opens to the other, like a firewall for its ports.</summary>
    public void Block(SimulatedNode from, SimulatedNode to)
    {
        _world.Trace.Record(SimulatedTraceKind.Link, from.Index, to.Index);
        _blocks.Add((from.Index, to.Index));
    }

    /// <summary>Cuts a machine off from all others.</summary>
    public void Isolate(SimulatedNode node)
    {
        foreach (SimulatedNode other in _world.Nodes)
        {
            if (other != node)
            {
                Cut(node, other);
            }
        }
    }

    public void Heal(SimulatedNode one, SimulatedNode other)
    {
        _world.Trace.Record(SimulatedTraceKind.Link, -1 - one.Index, -1 - other.Index);
        _cuts.Remove((one.Index, other.Index));
        _cuts.Remove((other.Index, one.Index));
        _rejections.Remove((one.Index, other.Index));
        _rejections.Remove((other.Index, one.Index));
        _blocks.Remove((one.Index, other.Index));
        _blocks.Remove((other.Index, one.Index));
    }

    public void HealAll()
    {
        _world.Trace.Record(SimulatedTraceKind.Link, -1);
        _cuts.Clear();
        _rejections.Clear();
        _blocks.Clear();
    }

    /// <summary>Cuts the link in both directions for a limited time.</summary>
    public void Clog(SimulatedNode node, SimulatedNode other, TimeSpan time)
    {
        Cut(node, other);
        _world.After(time, () => Heal(node, other));
    }

    internal bool IsCut(SimulatedNode from, SimulatedNode to) =>
        _cuts.Count > 0 && _cuts.Contains((from.Index, to.Index));

    internal bool IsBlocked(SimulatedNode from, SimulatedNode to) =>
        _blocks.Count > 0 && _blocks.Contains((from.Index, to.Index));

    internal bool IsRejected(SimulatedNode from, SimulatedNode to) => _rejections.Contains((from.Index, to.Index));

    internal TimeSpan DrawDelay()
    {
        SimulatedNetworkOptions options = _world.Options.Network;
        Invariant.That(options.DelayMin <= options.DelayMax);
        return _world.Random.Between(options.DelayMin, options.DelayMax);
    }
}
