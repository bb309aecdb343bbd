namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// What is wrong at the moment, by subject. Each problem is logged when it appears and is shown at <c>/ready</c> until
/// it is cleared. Changed on the metadata mailbox, read from any thread.
/// </summary>
internal sealed class ZooKeeperProblems(IBrokerEvents events)
{
    public const string Connection = "connection";

    /// <summary>Problems beyond this number are neither logged nor kept.</summary>
    private const int KeptMax = 100;

    private readonly SortedDictionary<string, string> _bySubject = new(StringComparer.Ordinal);
    private volatile string[] _all = [];
    private volatile string? _ofConnection;

    public IReadOnlyList<string> All => _all;

    /// <summary>Why there is no connection to ZooKeeper; null if there is one.</summary>
    public string? OfConnection => _ofConnection;

    /// <param name="logsChanges">False if the text changes with each retry, and only the first is logged.</param>
    public void Set(string subject, string text, bool logsChanges = true)
    {
        _ofConnection = subject == Connection ? text : _ofConnection;
        bool isKnown = _bySubject.TryGetValue(subject, out string? before);
        if (before == text || (!isKnown && _bySubject.Count >= KeptMax))
        {
            return;
        }

        _bySubject[subject] = text;
        _all = [.. _bySubject.Values];
        if (logsChanges || !isKnown)
        {
            events.ClusterImpaired(text);
        }
    }

    /// <summary>True if there was such a problem.</summary>
    public bool Clear(string subject)
    {
        _ofConnection = subject == Connection ? null : _ofConnection;
        if (!_bySubject.Remove(subject))
        {
            return false;
        }

        _all = [.. _bySubject.Values];
        return true;
    }

    /// <summary>Clears all subjects with the prefix, and sets those that are given.</summary>
    public void Replace(string prefix, Dictionary<string, string> current)
    {
        foreach (string subject in _bySubject.Keys.ToList())
        {
            if (subject.StartsWith(prefix, StringComparison.Ordinal) && !current.ContainsKey(subject[prefix.Length..]))
            {
                Clear(subject);
            }
        }

        foreach ((string subject, string text) in current)
        {
            Set(prefix + subject, text);
        }
    }
}
