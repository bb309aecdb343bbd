using System.Globalization;
using System.Text.RegularExpressions;

namespace Barnabas.WebConsole;

/// <summary>
/// Reads the messages and enums of a .proto file, and skips all else. The registry has validated the file.
/// </summary>
internal sealed partial class ProtoParser(string text, Dictionary<string, ProtoType> types)
{
    private const int DepthMax = 64;

    private readonly Queue<string> _tokens =
        new(Token().Matches(text).Select(static match => match.Value).Where(static token => token[0] != '/'));

    /// <summary>Adds the types by their full names, and returns the file.</summary>
    public ProtoType Parse()
    {
        ProtoType file = new("");
        ReadBlock(file, 0);
        return file;
    }

    [GeneratedRegex("""//[^\n]*|/\*[\s\S]*?(?:\*/|\z)|"(?:\\.|[^"\\])*"?|'(?:\\.|[^'\\])*'?|-?[\w.]+|\S""")]
    private static partial Regex Token();

    private void ReadBlock(ProtoType? scope, int depth)
    {
        if (depth > DepthMax)
        {
            throw new FormatException("it is too deeply nested");
        }

        List<string> words = [];
        int brackets = 0;
        while (_tokens.TryDequeue(out string? token))
        {
            if (brackets > 0 || token == "[")
            {
                brackets += token switch { "[" => 1, "]" => -1, _ => 0 };
            }
            else if (token == "}")
            {
                return;
            }
            else if (token == "{")
            {
                ReadBlock(scope is null ? null : Enter(scope, words), depth + 1);
                words.Clear();
            }
            else if (token == ";")
            {
                Declare(scope ?? new ProtoType(""), words);
                words.Clear();
            }
            else
            {
                words.Add(token);
            }
        }
    }

    /// <summary>The type that the statements of a block belong to; null for one that declares no fields.</summary>
    private ProtoType? Enter(ProtoType scope, List<string> words)
    {
        switch (words)
        {
            case ["message", var name]:
                scope.Messages.Add(new ProtoType($"{scope.FullName}.{name}"));
                return types[scope.Messages[^1].FullName] = scope.Messages[^1];
            case ["enum", var name]:
                ProtoType enumeration = new($"{scope.FullName}.{name}") { Symbols = [] };
                return types[enumeration.FullName] = enumeration;
            default:
                return words is ["oneof", _] ? scope : null;
        }
    }

    private static void Declare(ProtoType scope, List<string> words)
    {
        switch (words)
        {
            case ["package", var package]:
                scope.FullName = $".{package}";
                break;
            case ["option" or "syntax" or "edition" or "reserved" or "extensions", ..]:
                break;
            case [var name, "=", var number]:
                scope.Symbols?.TryAdd(NumberOf(number), name);
                break;
            case ["map", "<", var key, ",", var value, ">", var name, "=", var number]:
                scope.Fields[NumberOf(number)] = new ProtoType.Field(name, value, IsRepeated: true, key);
                break;
            case [.., var type, var name, "=", var number]:
                scope.Fields[NumberOf(number)] = new ProtoType.Field(name, type, words[0] == "repeated");
                break;
        }
    }

    private static int NumberOf(string text) =>
        (text.StartsWith("0x", StringComparison.OrdinalIgnoreCase)
            ? int.TryParse(text.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out int number)
            : int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number))
            ? number
            : throw new FormatException($"{text} is not a number");
}
