using System.Text;

namespace Barnabas.Security;

/// <summary>
/// The options that a JVM would get from environment variables and from the files that those name. Blocks on the files.
/// </summary>
internal sealed class JvmOptions
{
    /// <summary>Kafka's scripts pass it to a node, but not to the tools.</summary>
    public const string NodeVariable = "EXTRA_ARGS";

    private const string DebugVariable = "JAVA_DEBUG_OPTS";
    private const string OptionsFile = "-XX:VMOptionsFile=";
    private const int FileBytesMax = 1 << 20;

    /// <summary>A later one takes precedence. The JVM removes quotes in its own; Kafka's scripts do not.</summary>
    private static readonly (string Name, bool HasQuotes)[] Variables =
    [
        ("JAVA_TOOL_OPTIONS", true), ("JDK_JAVA_OPTIONS", true), ("KAFKA_HEAP_OPTS", false),
        ("KAFKA_JVM_PERFORMANCE_OPTS", false), ("KAFKA_GC_LOG_OPTS", false), ("KAFKA_JMX_OPTS", false),
        ("KAFKA_LOG4J_OPTS", false), (DebugVariable, false), ("KAFKA_OPTS", false), (NodeVariable, false),
        ("_JAVA_OPTIONS", true),
    ];

    /// <param name="valueOf">Returns the value of a variable, or null.</param>
    public JvmOptions(Func<string, string?> valueOf) => All =
    [
        .. Variables.Where(variable => variable.Name != DebugVariable || valueOf("KAFKA_DEBUG") is { Length: > 0 })
            .SelectMany(variable => Split(valueOf(variable.Name) ?? "", variable.HasQuotes))
            .SelectMany(option => option is ['@', not '@', ..] ? JvmArgumentFile.Split(Read(option[1..])) : [option])
            .SelectMany(option => option.StartsWith(OptionsFile, StringComparison.Ordinal)
                ? Split(Read(option[OptionsFile.Length..]), hasQuotes: true)
                : [option]),
    ];

    /// <summary>In the order in which they apply.</summary>
    public IReadOnlyList<string> All { get; }

    /// <summary>Why options may be missing; null if all files were read.</summary>
    public string? Problem { get; private set; }

    private static IEnumerable<string> Split(string options, bool hasQuotes)
    {
        StringBuilder option = new();
        char? quote = null;
        foreach (char next in options)
        {
            if (next == quote)
            {
                quote = null;
            }
            else if (quote is null && hasQuotes && next is '"' or '\'')
            {
                quote = next;
            }
            else if (quote is null && char.IsAscii(next) && char.IsWhiteSpace(next))
            {
                yield return option.ToString();
                option.Clear();
            }
            else
            {
                option.Append(next);
            }
        }

        yield return option.ToString();
    }

    private string Read(string path)
    {
        try
        {
            return SmallFile.ReadText(path, FileBytesMax);
        }
        catch (IOException failure)
        {
            Problem ??= $"The JVM options in {path} may concern security, but cannot be read: {failure.Message}";
            return "";
        }
    }
}
