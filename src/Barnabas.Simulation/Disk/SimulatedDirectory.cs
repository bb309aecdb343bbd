namespace Barnabas.Simulation;

/// <summary>
/// The names of a simulated directory: the current ones, the durable ones, and the changes in between.
/// </summary>
internal sealed class SimulatedDirectory : SimulatedEntry
{
    private readonly List<(string Name, SimulatedEntry? Entry, string? Removed)> _unsynced = [];
    private Dictionary<string, SimulatedEntry> _durable = [];

    public Dictionary<string, SimulatedEntry> Names { get; private set; } = [];

    /// <summary>Sets or removes a name; <paramref name="removed"/> is removed in the same step (a rename).</summary>
    public void Change(string name, SimulatedEntry? entry, string? removed = null)
    {
        Apply(Names, name, entry, removed);
        _unsynced.Add((name, entry, removed));
    }

    public void Sync()
    {
        foreach ((string name, SimulatedEntry? entry, string? removed) in _unsynced)
        {
            Apply(_durable, name, entry, removed);
        }

        _unsynced.Clear();
    }

    /// <summary>Keeps a prefix of the unsynced changes, as a journal does, and loses the others.</summary>
    public void LosePower(SimulatedRandom random)
    {
        int kept = random.Next(_unsynced.Count + 1);
        for (int i = 0; i < kept; i++)
        {
            Apply(_durable, _unsynced[i].Name, _unsynced[i].Entry, _unsynced[i].Removed);
        }

        _unsynced.Clear();
        Names = _durable;
        _durable = new Dictionary<string, SimulatedEntry>(Names);
    }

    private static void Apply(
        Dictionary<string, SimulatedEntry> names, string name, SimulatedEntry? entry, string? removed)
    {
        if (removed is not null)
        {
            names.Remove(removed);
        }

        if (entry is null)
        {
            names.Remove(name);
        }
        else
        {
            names[name] = entry;
        }
    }
}
