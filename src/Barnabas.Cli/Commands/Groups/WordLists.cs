using System.CommandLine;

namespace Barnabas.Cli;

/// <summary>Options such as <c>--state</c>, whose value is an optional list of words.</summary>
internal static class WordLists
{
    public static Option<string?> Option(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "a,b",
        Arity = ArgumentArity.ZeroOrOne,
    };

    /// <summary>Null if the option has no value.</summary>
    public static HashSet<string>? Read(ParseResult parsed, Option<string?> option, string what, string[] valid)
    {
        if (parsed.GetValue(option) is not { Length: > 0 } text)
        {
            return null;
        }

        HashSet<string> words =
            new(text.Split(',', StringSplitOptions.TrimEntries), StringComparer.OrdinalIgnoreCase);
        return words.IsSubsetOf(valid)
            ? words
            : throw new CommandFailure(
                $"Invalid {what} list '{text}'. Valid {what.TrimEnd('s')}s are: {string.Join(", ", valid)}");
    }
}
