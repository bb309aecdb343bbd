using System.Globalization;
using System.Text;

namespace Barnabas.Registry;

/// <summary>What a malformed record may have meant. Nothing new gets that id or version.</summary>
/// <param name="Key">Null if it is no record of a schema. The version is 0 if none can be found.</param>
/// <param name="Id">0 if none can be found.</param>
internal sealed record SkippedRecord(VersionKey? Key, int Id)
{
    /// <summary>Ends the message of a refusal.</summary>
    public const string Advice = "a malformed record of the registry's topic, whose offset is in the broker's log. "
        + "Produce a corrected record or a tombstone with the same key first.";

    public static SkippedRecord Guess(byte[] key, byte[] value)
    {
        (ILookup<string, string> inKey, ILookup<string, string> inValue) = (MembersOf(key), MembersOf(value));
        // The id in a stray record of an application could use up all ids.
        bool isStray = !(inKey.Contains("keytype") || inKey.Contains("subject") || inValue.Contains("schema")
            || (inValue.Contains("subject") && inValue.Contains("version")));
        if (isStray || inKey["keytype"].Any(static type => type is RegistryRecord.ConfigType or RegistryRecord.ModeType
            or RegistryRecord.DeleteSubjectType or RegistryRecord.NoopType))
        {
            return new(Key: null, Id: 0);
        }

        Subject subject = Subject.Parse(Unescape(inKey["subject"].Concat(inValue["subject"]).FirstOrDefault("")));
        int version = Highest(inKey["version"].Concat(inValue["version"]));
        return new(new VersionKey(subject, version), Highest(inValue["id"]));
    }

    private static int Highest(IEnumerable<string> numbers) => numbers
        .Select(static text =>
            double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number)
            && number is > 0 and <= int.MaxValue ? (int)number : 0)
        .DefaultIfEmpty().Max();

    private static string Unescape(string text)
    {
        try
        {
            return JsonText.Parse($"\"{text}\"").GetString()!;
        }
        catch (InvalidSchemaException)
        {
            return text;
        }
    }

    /// <summary>The strings and numbers of the outermost object, as written, whatever is wrong around them.</summary>
    private static ILookup<string, string> MembersOf(byte[] json)
    {
        // Without its zero bytes, ASCII in UTF-16 can be read too.
        string text = Encoding.UTF8.GetString(json).Replace("\0", "", StringComparison.Ordinal);
        List<(string Name, string Value)> members = [];
        string? last = null;
        string? name = null;
        int depth = 0;
        for (int at = 0; at < text.Length; at++)
        {
            char sign = text[at];
            if (sign is '"' or '-' || char.IsAsciiDigit(sign))
            {
                last = ReadToken(text, ref at);
                if (name is not null && depth <= 1)
                {
                    members.Add((name, last));
                }

                name = null;
            }
            else if (!char.IsWhiteSpace(sign))
            {
                depth += sign is '{' or '[' ? 1 : sign is '}' or ']' ? -1 : 0;
                name = sign == ':' ? last : null;
            }
        }

        return members.ToLookup(static member => member.Name, static member => member.Value, StringComparer.Ordinal);
    }

    /// <summary>Reads a number, or a string without its quotation marks, and stops on the last character.</summary>
    private static string ReadToken(string text, ref int at)
    {
        bool isString = text[at] == '"';
        int start = isString ? at + 1 : at;
        int end = start;
        while (end < text.Length
            && (isString ? text[end] != '"' : text[end] is (>= '0' and <= '9') or '.' or 'e' or 'E' or '+' or '-'))
        {
            end += text[end] == '\\' ? 2 : 1;
        }

        at = isString ? end : end - 1;
        return text[start..Math.Min(end, text.Length)];
    }
}
