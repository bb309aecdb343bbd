using System.Buffers.Text;

namespace Barnabas.ZooKeeper;

/// <summary>
/// A list of names and values with commas between them: a SCRAM credential or an encrypted password. A missing or
/// malformed field is a <see cref="FormatException"/>.
/// </summary>
internal sealed class TextFields
{
    private readonly Dictionary<string, string> _fields = new(StringComparer.Ordinal);

    public TextFields(string text, char separator)
    {
        foreach (string field in text.Split(','))
        {
            if (field.Split(separator, 2, StringSplitOptions.TrimEntries) is [var name, var value])
            {
                _fields[name] = value;
            }
        }
    }

    public string Text(string name) =>
        _fields.GetValueOrDefault(name) ?? throw new FormatException($"'{name}' is missing");

    public int Number(string name) => ZnodePaths.TryParseNumber(Text(name), out int number)
        ? number
        : throw new FormatException($"'{name}' is not a number");

    public byte[] Bytes(string name) => Base64.IsValid(Text(name))
        ? Convert.FromBase64String(Text(name))
        : throw new FormatException($"'{name}' is not base64");
}
