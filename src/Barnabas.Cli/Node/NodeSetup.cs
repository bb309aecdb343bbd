using Barnabas.Configuration;
using Barnabas.Host;
using Microsoft.Extensions.Logging;

namespace Barnabas.Cli;

/// <summary>The configuration of a node that is to run in this process, fitted to the memory that it has.</summary>
internal sealed class NodeSetup
{
    private readonly MemoryBudget _budget = MemoryBudget.OfProcess();
    private readonly IReadOnlyDictionary<string, string> _lowered;

    public NodeSetup(PropertiesFile file, IReadOnlyDictionary<string, string> overrides, IProvidedValues? provided)
    {
        _lowered = _budget.LoweredDefaults(key =>
            overrides.GetValueOrDefault(key)
            ?? (file.Entries.TryGetValue(key, out PropertyEntry entry) ? entry.Value : null));
        Result = NodeConfiguration.Parse(file, new Dictionary<string, string>([.. overrides, .. _lowered]), provided);
    }

    public NodeConfigurationResult Result { get; }

    /// <summary>Logs the warnings about the configuration, and the defaults that were lowered.</summary>
    public void Log(ILogger log) => Log(log, Result.Notes);

    /// <summary>The same with other warnings.</summary>
    public void Log(ILogger log, IEnumerable<ConfigProblem> notes)
    {
        foreach (ConfigProblem note in notes)
        {
            NodeProcess.Note(log, note);
        }

        if (_lowered.Count > 0)
        {
            string keys = string.Join(", ", _lowered.Select(static entry => $"{entry.Key}={entry.Value}"));
            ProcessLog.DefaultsLowered(log, _budget.Bytes >> 20, keys);
        }
    }
}
