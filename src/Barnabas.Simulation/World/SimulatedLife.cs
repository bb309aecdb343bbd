namespace Barnabas.Simulation;

/// <summary>One run of a node's process. Its events no longer occur once it has ended.</summary>
internal sealed class SimulatedLife(SimulatedNode node, int number)
{
    public SimulatedNode Node { get; } = node;

    public int Number { get; } = number;

    public bool IsAlive { get; private set; } = true;

    /// <summary>Those with one thread, without the reactors.</summary>
    public List<SimulatedMailbox> Mailboxes { get; } = [];

    /// <summary>The events that were due during a pause, in their order; null unless it is paused.</summary>
    public List<Action>? Deferred { get; set; }

    public void End() => IsAlive = false;
}
