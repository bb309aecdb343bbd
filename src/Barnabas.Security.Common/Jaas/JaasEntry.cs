using System.ComponentModel;

namespace Barnabas.Security;

/// <summary>A login module of a JAAS configuration and its options. Immutable.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class JaasEntry(string loginModule, IReadOnlyDictionary<string, string> options)
{
    /// <summary>The name of a Java class. It only selects a mechanism; nothing is loaded.</summary>
    public string LoginModule { get; } = loginModule;

    /// <summary>May contain secrets.</summary>
    public IReadOnlyDictionary<string, string> Options { get; } = options;

    /// <summary>The value of an option; null if it is not set.</summary>
    public string? this[string name] => Options.GetValueOrDefault(name);

    /// <summary>The entry as a value of <c>sasl.jaas.config</c>, with its secrets.</summary>
    public string ToProperty() => $"{LoginModule} required "
        + $"{string.Join(' ', Options.Select(static option => $"{Quote(option.Key)}={Quote(option.Value)}"))};";

    public override string ToString() => LoginModule;

    private static string Quote(string text) => '"'
        + text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", @"\n", StringComparison.Ordinal)
        + '"';
}
