using System.ComponentModel;
using System.Text;
using System.Text.Unicode;

namespace Barnabas.Security;

/// <summary>The syntax that SCRAM and OAUTHBEARER have in common (RFC 5801).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SaslText
{
    /// <summary>Null if the bytes are not UTF-8; otherwise different names could become the same.</summary>
    public static string? Decode(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;

    public static string EscapeName(string name) =>
        name.Replace("=", "=3D", StringComparison.Ordinal).Replace(",", "=2C", StringComparison.Ordinal);

    /// <summary>Null if the text is not the result of <see cref="EscapeName"/>.</summary>
    public static string? UnescapeName(string text)
    {
        string name = text.Replace("=2C", ",", StringComparison.Ordinal).Replace("=3D", "=", StringComparison.Ordinal);
        return EscapeName(name) == text ? name : null;
    }

    /// <summary>Reads the header of a first message without channel binding: <c>n,a=name,</c> or <c>n,,</c>.</summary>
    /// <param name="actsFor">
    /// The user for whom the client wants to act; empty for itself. As in Apache Kafka, it is not unescaped.
    /// </param>
    /// <param name="length">The length of the header.</param>
    public static bool TryReadHeader(string message, out string actsFor, out int length)
    {
        actsFor = "";
        length = message is ['n' or 'y', ',', _, ..] ? message.IndexOf(',', 2) + 1 : 0;
        if (length <= "n,,".Length)
        {
            return length > 0;
        }

        actsFor = message[2..(length - 1)] is ['a', '=', .. var name] && UnescapeName(name) is not null ? name : "";
        return actsFor.Length > 0;
    }

    /// <summary>The value of the first attribute with this name in <c>a=1,b=2</c>; null if there is none.</summary>
    public static string? Attribute(string message, string name)
    {
        ReadOnlySpan<char> text = message;
        foreach (Range range in text.Split(','))
        {
            ReadOnlySpan<char> part = text[range];
            if (part.Length > name.Length && part.StartsWith(name) && part[name.Length] == '=')
            {
                return part[(name.Length + 1)..].ToString();
            }
        }

        return null;
    }

    /// <summary>Empty if the text is not base64.</summary>
    public static byte[] FromBase64(string text)
    {
        byte[] bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out int length) ? bytes[..length] : [];
    }

    /// <summary>Makes a peer's text fit for one line of a log or message.</summary>
    public static string Printable(string? text, int lengthMax = 200) => string.Concat(
        (text ?? "").Take(lengthMax)
            .Select(static character => char.IsControl(character) || char.IsSeparator(character) ? ' ' : character));
}
