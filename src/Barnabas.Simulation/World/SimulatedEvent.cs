namespace Barnabas.Simulation;

/// <summary>
/// An event at a time of virtual time. It does not occur if its process has ended, and waits while that is paused.
/// </summary>
/// <param name="life">Null for an event of the network or of the test.</param>
internal sealed class SimulatedEvent(long at, long sequence, SimulatedLife? life, Action action)
{
    public long At { get; } = at;

    public long Sequence { get; } = sequence;

    /// <summary>Its place in the <see cref="SimulatedEventQueue"/>; -1 if it is not in it.</summary>
    public int Index { get; set; } = -1;

    public bool IsBefore(SimulatedEvent other) => At < other.At || (At == other.At && Sequence < other.Sequence);

    public bool Run()
    {
        if (life is { IsAlive: false })
        {
            return false;
        }

        if (life?.Deferred is { } deferred)
        {
            deferred.Add(action);
            return false;
        }

        action();
        return true;
    }
}
