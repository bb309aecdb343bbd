namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>Warns of the znodes that differ from the image after a missed notice, until they are read again.</summary>
internal sealed class MissedChanges(ZooKeeperProblems problems)
{
    private const string Subject = "missed changes";
    private const int NamesMax = 10;

    private readonly SortedSet<string> _paths = new(StringComparer.Ordinal);

    public void Add(IEnumerable<string> paths)
    {
        _paths.UnionWith(paths);
        Report(logsChanges: true);
    }

    /// <param name="paths">Null for all.</param>
    public void Remove(List<string>? paths)
    {
        _paths.ExceptWith(paths ?? [.. _paths]);
        Report(logsChanges: false);
    }

    private void Report(bool logsChanges)
    {
        if (_paths.Count == 0)
        {
            problems.Clear(Subject);
            return;
        }

        string more = _paths.Count > NamesMax ? $" and {_paths.Count - NamesMax} more" : "";
        problems.Set(
            Subject,
            $"This broker does not use what ZooKeeper has in {string.Join(", ", _paths.Take(NamesMax))}{more}, "
            + "because change notices or their folder were deleted or imported. If the stored values are from an "
            + "export, set the right ones again. Then restart the broker, which applies the stored values",
            logsChanges);
    }
}
