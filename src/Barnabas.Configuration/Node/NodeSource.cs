namespace Barnabas.Configuration;

/// <summary>
/// The entries of a node's configuration from file and command line, and the errors and warnings found so far.
/// </summary>
internal sealed class NodeSource
{
    private readonly Dictionary<string, PropertyEntry> _entries = new(StringComparer.Ordinal);
    private readonly List<ConfigProblem> _problems = [];
    private readonly List<ConfigProblem> _notes = [];
    private readonly Dictionary<string, string> _filledFrom = new(StringComparer.Ordinal);
    private string[] _wrongAlready = [];

    public NodeSource(PropertiesFile file, IReadOnlyDictionary<string, string> overrides)
    {
        foreach ((string key, PropertyEntry entry) in file.Entries)
        {
            _entries[key] = entry;
        }

        foreach ((string key, string value) in overrides)
        {
            _entries[key] = new PropertyEntry(value, null);
        }

        _problems.AddRange(file.Problems);
        _notes.AddRange(file.Warnings);
    }

    public IReadOnlyDictionary<string, PropertyEntry> Entries => _entries;

    public IReadOnlyList<ConfigProblem> Problems => _problems;

    public IReadOnlyList<ConfigProblem> Notes => _notes;

    public bool Has(ConfigKey key) => _entries.ContainsKey(key.Name);

    public bool HasProblem(ConfigKey key)
    {
        string written = _filledFrom.GetValueOrDefault(key.Name, key.Name);
        return _problems.Exists(problem => problem.Key == written);
    }

    /// <summary>
    /// Begins to check rules that involve several keys. From now on an error is ignored if it involves a key that is
    /// already known to be wrong: the check used the key's default, or would report the same error again.
    /// </summary>
    public void BeginRules() => _wrongAlready = [.. _problems.Select(static problem => problem.Key).Distinct()];

    /// <summary>Replaces the value of a key that is set.</summary>
    public void Set(string key, string value) => _entries[key] = _entries[key] with { Value = value };

    /// <summary>
    /// Adds an error, which prevents the node from starting. The message must name all keys that are involved. If a
    /// key has its value from another one (<see cref="FillFrom"/>), the error is that one's, and reported once.
    /// </summary>
    public void Refuse(string key, string message)
    {
        if (Array.Exists(_wrongAlready, wrong => key == wrong || message.Contains(wrong, StringComparison.Ordinal)))
        {
            return;
        }

        string written = _filledFrom.GetValueOrDefault(key, key);
        ConfigProblem problem = new(
            written, message.Replace(key, written, StringComparison.Ordinal), LineOf(key));
        if (!_problems.Contains(problem))
        {
            _problems.Add(problem);
        }
    }

    public void Refuse(ConfigKey key, string message) => Refuse(key.Name, message);

    /// <summary>Adds a warning.</summary>
    public void Note(string key, string message) => _notes.Add(new ConfigProblem(key, message, LineOf(key)));

    /// <summary>Uses the value and the line of one key for another that is not set.</summary>
    public void FillFrom(ConfigKey missing, ConfigKey present)
    {
        if (!Has(missing) && _entries.TryGetValue(present.Name, out PropertyEntry entry))
        {
            _entries[missing.Name] = entry;
            _filledFrom[missing.Name] = present.Name;
        }
    }

    /// <summary>Gives a key that is not set another default than its own.</summary>
    public void SetDefault(ConfigKey key, string value) => _entries.TryAdd(key.Name, new PropertyEntry(value, null));

    /// <summary>Removes a key whose value means that it is not set.</summary>
    public void RemoveIf(ConfigKey key, string value)
    {
        if (_entries.TryGetValue(key.Name, out PropertyEntry entry) && entry.Value.Trim() == value)
        {
            _entries.Remove(key.Name);
        }
    }

    private int? LineOf(string key) => _entries.TryGetValue(key, out PropertyEntry entry) ? entry.Line : null;
}
