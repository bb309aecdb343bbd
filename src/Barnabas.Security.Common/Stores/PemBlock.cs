using System.Text.RegularExpressions;

namespace Barnabas.Security;

/// <summary>
/// A block of PEM text. Line ends are optional, because properties files and environment variables lose them.
/// </summary>
/// <param name="Encryption">The header <c>DEK-Info</c> of OpenSSL's old format for encrypted keys, or null.</param>
internal sealed partial record PemBlock(string Label, byte[] Bytes, (string Cipher, string Iv)? Encryption)
{
    public const string Begin = "-----BEGIN ";

    private const string Dashes = "-----";

    public bool IsCertificate => Label is "CERTIFICATE" or "X509 CERTIFICATE";

    public bool IsKey => Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal);

    /// <summary>White space follows both markers, no other marker follows in its line, and it has no escapes.</summary>
    public bool IsSeparate { get; private init; }

    /// <summary>Ignores text between the blocks, and blocks whose lines are commented out.</summary>
    public static List<PemBlock> Parse(string text)
    {
        List<PemBlock> blocks = [];
        for (int at = 0; (at = text.IndexOf(Begin, at, StringComparison.Ordinal)) >= 0;)
        {
            at += Begin.Length;
            int labelEnd = text.IndexOf(Dashes, at, StringComparison.Ordinal);
            string label = labelEnd < 0 ? "" : text[at..labelEnd];
            int body = labelEnd + Dashes.Length;
            int end =
                label.Length is 0 or > 64 ? -1 : text.IndexOf($"-----END {label}", body, StringComparison.Ordinal);
            if (end < 0)
            {
                throw new StoreException("contains a PEM block without its end; the text may be cut off");
            }

            if (text.AsSpan(0, at - Begin.Length).TrimEnd(" \t") is not [.., '#']
                || text.AsSpan(body..end).TrimEnd(" \t") is not [.., '#'])
            {
                blocks.Add(Decode(label, text[body..end]) with
                {
                    IsSeparate = char.IsWhiteSpace(text[body]) && !text.AsSpan(body..end).Contains('\\')
                        && SeparateEnd().IsMatch(text.AsSpan(end)),
                });
            }

            at = end;
        }

        return blocks;
    }

    private static PemBlock Decode(string label, string body)
    {
        body = body.Replace("\\n", "\n", StringComparison.Ordinal);
        (string, string)? encryption = null;
        if (EncryptionHeader().Match(body) is { Success: true } header)
        {
            // Without line ends, only the cipher determines where the initialization vector ends.
            string cipher = header.Groups[1].Value;
            int digits = cipher.StartsWith("AES", StringComparison.Ordinal) ? 32 : 16;
            int end = Math.Min(body.Length, header.Index + header.Length + digits);
            encryption = (cipher, body[(header.Index + header.Length)..end]);
            body = body[end..];
        }

        byte[] bytes = new byte[body.Length];
        return Convert.TryFromBase64String(body, bytes, out int length)
            ? new PemBlock(label, bytes[..length], encryption)
            : throw new StoreException("contains a PEM block that is not valid Base64");
    }

    [GeneratedRegex(@"\A-----END [^-]+-+(?:\z|[\r\n]|[ \t](?![^\r\n]*?-----))")]
    private static partial Regex SeparateEnd();

    [GeneratedRegex("DEK-Info: *([A-Z0-9-]{1,20}),")]
    private static partial Regex EncryptionHeader();
}
