using System.Text.RegularExpressions;

namespace Barnabas.Configuration;

/// <summary>
/// Replaces variables such as <c>${file:/run/secrets/broker.properties:password}</c> in the values of a node. Knows the
/// three providers that come with Kafka: for files (KIP-297), directories (KIP-632) and the environment (KIP-887), with
/// their parameters (KIP-993). Unlike in Kafka, a value that a provider does not have is an error: the text of a
/// variable would hardly ever be a valid value.
/// </summary>
internal sealed partial class ConfigProviders
{
    private const string Package = "org.apache.kafka.common.config.provider.";

    private readonly NodeSource _source;
    private readonly IProvidedValues _values;
    private readonly Dictionary<string, Lookup> _providers = new(StringComparer.Ordinal);

    private ConfigProviders(NodeSource source, IProvidedValues values)
    {
        _source = source;
        _values = values;
    }

    /// <summary>Returns the value, or null with the reason why there is none.</summary>
    private delegate string? Lookup(string path, string key, out string reason);

    /// <summary>Returns false if a provider or a value is missing, which has been reported then.</summary>
    /// <param name="values">Null where nothing can be read from outside.</param>
    public static bool Apply(NodeSource source, IProvidedValues? values)
    {
        if (!source.Entries.TryGetValue(NodeKeys.ConfigProviders.Name, out PropertyEntry names)
            || string.IsNullOrWhiteSpace(names.Value))
        {
            return true;
        }

        if (values is null)
        {
            source.Refuse(
                NodeKeys.ConfigProviders,
                $"{NodeKeys.ConfigProviders.Name}={names.Value}: only nodes with a configuration file have providers");
            return false;
        }

        ConfigProviders providers = new(source, values);
        foreach (string name in names.Value.Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            providers.Add(name);
        }

        foreach ((string key, PropertyEntry entry) in source.Entries.ToArray())
        {
            source.Set(key, Variable().Replace(entry.Value, variable => providers.Resolve(key, variable)));
        }

        return source.Problems.Count == 0;
    }

    /// <summary>The last part may contain colons, the others may not.</summary>
    [GeneratedRegex(@"\$\{([^}:]*):(?:([^}:]*):)?([^}]*)\}")]
    private static partial Regex Variable();

    private void Add(string name)
    {
        string prefix = $"{NodeKeys.ConfigProviders.Name}.{name}.";
        string className = ValueOf($"{prefix}class") ?? "";
        string[] allowed = (ValueOf($"{prefix}param.allowed.paths") ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries);
        Lookup? lookup = className switch
        {
            Package + "EnvVarConfigProvider" => InEnvironment(ValueOf($"{prefix}param.allowlist.pattern")),
            Package + "FileConfigProvider" =>
                (string path, string key, out string reason) => InFile(path, key, allowed, out reason),
            Package + "DirectoryConfigProvider" =>
                (string path, string key, out string reason) => InDirectory(path, key, allowed, out reason),
            _ => null,
        };
        if (lookup is null)
        {
            _source.Refuse(
                NodeKeys.ConfigProviders,
                $"{prefix}class={className}: Java plug-ins are not loaded, allowed: {Package}EnvVarConfigProvider, "
                + "FileConfigProvider and DirectoryConfigProvider of the same package");
            return;
        }

        _providers[name] = lookup;
    }

    private string? ValueOf(string key) =>
        _source.Entries.TryGetValue(key, out PropertyEntry entry) ? entry.Value : null;

    private string Resolve(string key, Match variable)
    {
        if (!_providers.TryGetValue(variable.Groups[1].Value, out Lookup? lookup))
        {
            return variable.Value;
        }

        string? value = lookup(variable.Groups[2].Value, variable.Groups[3].Value, out string reason);
        if (value is null)
        {
            _source.Refuse(key, $"{key}={variable.Value}: {reason}");
        }

        return value ?? "";
    }

    private Lookup InEnvironment(string? pattern)
    {
        Regex? allowed = null;
        try
        {
            allowed = pattern is null ? null : JavaPattern.Linear(pattern);
        }
        catch (FormatException invalid)
        {
            _source.Refuse(NodeKeys.ConfigProviders, $"allowlist.pattern={pattern}: {invalid.Message}");
        }

        return (string path, string key, out string reason) =>
        {
            reason = path.Length > 0
                ? "the environment has no paths"
                : $"there is no environment variable {key}, or it is not allowed";
            return path.Length == 0 && allowed?.IsMatch(key) != false ? _values.ReadEnvironment(key) : null;
        };
    }

    private string? InFile(string path, string key, string[] allowed, out string reason)
    {
        if (!_values.TryReadFile(path, allowed, out string text))
        {
            reason = text;
            return null;
        }

        reason = $"{path} has no value for {key}";
        return PropertiesFile.Parse(text).Entries.TryGetValue(key, out PropertyEntry entry) ? entry.Value : null;
    }

    /// <summary>The name of a file must not lead out of the directory.</summary>
    private string? InDirectory(string path, string key, string[] allowed, out string reason)
    {
        reason = $"{key} is not the name of a file";
        if (key is "" or "." or ".." || key.AsSpan().ContainsAny('/', Path.DirectorySeparatorChar))
        {
            return null;
        }

        bool isRead = _values.TryReadFile($"{path}/{key}", allowed, out string text);
        reason = text;
        return isRead ? text : null;
    }
}
