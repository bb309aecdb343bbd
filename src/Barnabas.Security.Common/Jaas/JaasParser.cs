using System.ComponentModel;

namespace Barnabas.Security;

/// <summary>Reads Java's JAAS format: <c>Module required name="value";</c>, in a file within named sections.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JaasParser
{
    /// <summary>Reads the value of <c>sasl.jaas.config</c>, which has exactly one login module.</summary>
    /// <exception cref="JaasException">It has another form.</exception>
    public static JaasEntry ParseProperty(string text) =>
        ReadUnambiguous(text, ReadOnlyEntry, static entry => UsersOf("", entry));

    /// <summary>Reads a JAAS file into its sections, by name.</summary>
    /// <param name="property">Returns the value for <c>${name}</c> in an option; null if there is none.</param>
    /// <exception cref="JaasException">It has another form.</exception>
    public static IReadOnlyDictionary<string, IReadOnlyList<JaasEntry>> ParseFile(
        string text, Func<string, string?> property) => ReadUnambiguous(
            text,
            scanner => ReadSections(scanner, property),
            static sections => sections.SelectMany(
                static section => section.Value.SelectMany(entry => UsersOf(section.Key, entry))));

    /// <summary>Finds each <c>name=value</c> in a text that need not be a complete entry. Never fails.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> FindOptions(string text)
    {
        JaasScanner scanner = new(text);
        List<KeyValuePair<string, string>> options = [];
        while (!scanner.IsAtEnd)
        {
            try
            {
                if (scanner.TakeName() is not { } name)
                {
                    scanner.SkipCharacter();
                }
                else if (scanner.TryTake('=') && scanner.TakeValue() is { } value)
                {
                    options.Add(new(name.TrimStart(','), value));
                }
            }
            catch (JaasException)
            {
                // A quote that is not closed.
                break;
            }
        }

        return options;
    }

    /// <summary>Reads more leniently than Java, unless that would admit other users than Apache Kafka does.</summary>
    private static T ReadUnambiguous<T>(
        string text, Func<JaasScanner, T> read, Func<T, IEnumerable<(string, string, string)>> usersOf)
    {
        T lenient = read(new JaasScanner(text));
        T ofJava;
        try
        {
            ofJava = read(new JaasScanner(text, readsAsJava: true));
        }
        catch (JaasException)
        {
            return lenient;
        }

        return usersOf(lenient).SequenceEqual(usersOf(ofJava)) ? lenient : throw new JaasException(
            "the user_NAME options: Java would read other users or passwords. Put each value in quotes on one line, "
            + "and use only the blanks of ASCII outside them");
    }

    private static IEnumerable<(string, string, string)> UsersOf(string section, JaasEntry entry) => entry.Options
        .Where(static option => option.Key.StartsWith("user_", StringComparison.Ordinal))
        .Select(option => (section, option.Key, option.Value));

    private static JaasEntry ReadOnlyEntry(JaasScanner scanner)
    {
        JaasEntry entry = ReadEntry(scanner, static value => value);
        return scanner.IsAtEnd ? entry : throw scanner.Expected("the end, because only one login module is allowed");
    }

    private static Dictionary<string, IReadOnlyList<JaasEntry>> ReadSections(
        JaasScanner scanner, Func<string, string?> property)
    {
        Dictionary<string, IReadOnlyList<JaasEntry>> sections = new(StringComparer.Ordinal);
        while (!scanner.IsAtEnd)
        {
            string name = scanner.TakeName() ?? throw scanner.Expected("the name of a section, such as KafkaServer");
            if (sections.ContainsKey(name))
            {
                throw scanner.Expected("a section name that has not been used yet");
            }

            Require(scanner, '{', "'{' after the name of the section");
            List<JaasEntry> entries = [];
            while (!scanner.TryTake('}'))
            {
                entries.Add(ReadEntry(scanner, value => Expand(value, property, scanner)));
            }

            Require(scanner, ';', "';' after the '}' of the section");
            sections[name] = entries;
        }

        return sections;
    }

    private static JaasEntry ReadEntry(JaasScanner scanner, Func<string, string> expand)
    {
        string module = scanner.TakeName() is { } word && word.All(IsOfClassName)
            ? word
            : throw scanner.Expected("the class name of a login module");
        if (scanner.TakeName()?.ToLowerInvariant() is not ("required" or "requisite" or "sufficient" or "optional"))
        {
            throw scanner.Expected("'required' after the name of the login module");
        }

        Dictionary<string, string> options = new(StringComparer.Ordinal);
        while (!scanner.TryTake(';'))
        {
            string name = scanner.TakeName() ?? throw scanner.Expected("an option, or ';' after the last one");
            Require(scanner, '=', "'=' after the name of an option; values with blanks need quotes");
            options[name] = expand(scanner.TakeValue() ?? throw scanner.Expected("the value of the option"));
        }

        return new JaasEntry(module, options);
    }

    private static bool IsOfClassName(char character) =>
        char.IsLetterOrDigit(character) || character is '.' or '_' or '$' or '-';

    private static void Require(JaasScanner scanner, char punctuation, string what)
    {
        if (!scanner.TryTake(punctuation))
        {
            throw scanner.Expected(what);
        }
    }

    private static string Expand(string value, Func<string, string?> property, JaasScanner scanner)
    {
        System.Text.StringBuilder expanded = new();
        int at = 0;
        while (value.IndexOf("${", at, StringComparison.Ordinal) is >= 0 and var start
            && value.IndexOf('}', start) is >= 0 and var end)
        {
            string name = value[(start + 2)..end];
            if (name.StartsWith('{'))
            {
                // Java leaves ${{...}} as it is.
                end = value.IndexOf("}}", start, StringComparison.Ordinal) is >= 0 and var last ? last : value.Length;
                expanded.Append(value, at, end - at);
                at = end;
                continue;
            }

            expanded.Append(value, at, start - at).Append(name == "/" ? "/" : property(name)
                ?? throw scanner.Expected("a property that is set, with -Dname=value in KAFKA_OPTS, in ${...}"));
            at = end + 1;
        }

        return expanded.Append(value, at, value.Length - at).ToString();
    }
}
