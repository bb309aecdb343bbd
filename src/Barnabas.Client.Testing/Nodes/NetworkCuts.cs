using System.Collections.Immutable;

namespace Barnabas.Client.Testing;

/// <summary>Which nodes of a cluster cannot reach each other. Thread-safe.</summary>
/// <param name="nodeOfPort">The node that listens on each port.</param>
internal sealed class NetworkCuts(IReadOnlyDictionary<int, int> nodeOfPort)
{
    /// <summary>A wildcard node id: any other peer, including clients.</summary>
    public const int Anybody = 0;

    private readonly Lock _gate = new();
    private readonly List<Action> _waiting = [];
    private volatile ImmutableHashSet<(int, int)> _cuts = [];

    public int NodeAt(int port) => nodeOfPort.GetValueOrDefault(port, Anybody);

    public bool IsCut(int node, int other) => _cuts is { IsEmpty: false } cuts
        && node != other
        && (cuts.Contains((node, other)) || cuts.Contains((node, Anybody)) || cuts.Contains((other, Anybody)));

    public void Cut(int node, int other)
    {
        lock (_gate)
        {
            _cuts = other == Anybody ? _cuts.Add((node, other)) : _cuts.Add((node, other)).Add((other, node));
        }
    }

    /// <summary>Removes the cuts that were made for this node.</summary>
    public void Heal(int node)
    {
        Action[] waiting;
        lock (_gate)
        {
            _cuts = _cuts.Except(_cuts.Where(cut => cut.Item1 == node || cut.Item2 == node));
            waiting = [.. _waiting];
            _waiting.Clear();
        }

        Array.ForEach(waiting, static retry => retry());
    }

    /// <summary>
    /// If the two are cut off, returns true, and calls <paramref name="retry"/> when that may have changed.
    /// </summary>
    public bool Holds(int node, int other, Action retry)
    {
        lock (_gate)
        {
            if (IsCut(node, other))
            {
                _waiting.Add(retry);
                return true;
            }

            return false;
        }
    }
}
