namespace Barnabas.ZooKeeper;

/// <summary>
/// The configuration znodes of deleted topics that cannot be removed, because a tool has added children that may not be
/// read or deleted. They are emptied instead.
/// </summary>
public sealed class ProtectedConfigs
{
    /// <summary>One that is forgotten costs another failure.</summary>
    private const int CountMax = 10_000;

    private readonly HashSet<string> _paths = new(StringComparer.Ordinal);

    public bool Contains(string path) => _paths.Contains(path);

    /// <summary>Takes the path of a failed call, and returns the configuration znode above it, if any.</summary>
    public string? OnFailure(string path)
    {
        const string Folder = ZnodePaths.TopicConfigs + "/";
        int end = path.StartsWith(Folder, StringComparison.Ordinal) ? path.IndexOf('/', Folder.Length) : -1;
        if (end < 0)
        {
            return null;
        }

        if (_paths.Count >= CountMax)
        {
            _paths.Clear();
        }

        _paths.Add(path[..end]);
        return path[..end];
    }
}
