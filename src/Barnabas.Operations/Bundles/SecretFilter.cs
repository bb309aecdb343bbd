using System.Text.RegularExpressions;

namespace Barnabas.Operations;

/// <summary>
/// Removes secrets from configurations and from free text. It remembers the values that it has removed from
/// configurations, and removes those from text as well. Not thread-safe.
/// </summary>
public sealed partial class SecretFilter
{
    /// <summary>Takes the place of a secret.</summary>
    public const string Hidden = "[hidden]";

    /// <summary>Shorter values occur in any text.</summary>
    private const int SecretLengthMin = 4;

    private const string SecretWord =
        "passw|passphrase|pwd|secret|jaas|credential|hmac|private|user[._]?info|api[._-]?key";

    private readonly HashSet<string> _secrets = new(StringComparer.Ordinal);

    /// <summary>The value of a configuration key as it may be shown.</summary>
    /// <param name="isPublic">The key is known, and not of the type password.</param>
    public string Value(string key, string value, bool isPublic)
    {
        if (isPublic && !SecretKey().IsMatch(key))
        {
            return Text(value);
        }

        // JAAS settings and key files contain their secrets as parts.
        _secrets.UnionWith(JaasValue().Matches(value).Select(static match => match.Groups[1].Value.Trim('"', '\''))
            .Concat(value.Split('\n', StringSplitOptions.TrimEntries))
            .Where(static secret => secret.Length >= SecretLengthMin && secret is not ("true" or "false" or Hidden)));
        return Hidden;
    }

    /// <summary>A log, without the known secrets and without what looks like one.</summary>
    public string Text(string text)
    {
        text = PrivateKey().Replace(text, Hidden);
        foreach (string secret in _secrets.OrderByDescending(static secret => secret.Length))
        {
            text = text.Replace(secret, Hidden, StringComparison.Ordinal);
        }

        text = Assignment().Replace(text, $"$1{Hidden}");
        text = UrlUser().Replace(text, $"://{Hidden}@");
        text = UrlQuery().Replace(text, $"$1{Hidden}");
        return Token().Replace(text, Hidden);
    }

    [GeneratedRegex(SecretWord + @"|[._]key(\.pem)?$|token$", RegexOptions.IgnoreCase)]
    private static partial Regex SecretKey();

    [GeneratedRegex("""(?:user_\S*|\w*(?:passw|secret|token)\w*)\s*=\s*("(?:[^"\\]|\\.)*"|'[^']*'|[^\s;]+)""",
        RegexOptions.IgnoreCase | RegexOptions.NonBacktracking)]
    private static partial Regex JaasValue();

    // The end of a log may begin inside a key, so long lines of Base64 go as well.
    [GeneratedRegex(@"-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]*(?:-----END [A-Z ]*-----)?|^[A-Za-z0-9+/]{60,}=*\r?$",
        RegexOptions.Multiline | RegexOptions.NonBacktracking)]
    private static partial Regex PrivateKey();

    // The value may contain spaces and quotes, so the rest of the line goes.
    [GeneratedRegex(
        @"((?:(?:" + SecretWord + @"|\buser_)[\w.-]*|[._]key|token|authorization)\\?[""']?[ \t]*[=:][ \t]*).+",
        RegexOptions.IgnoreCase | RegexOptions.NonBacktracking)]
    private static partial Regex Assignment();

    [GeneratedRegex(@"://\S*@", RegexOptions.NonBacktracking)]
    private static partial Regex UrlUser();

    [GeneratedRegex(@"(://[^\s?]*\?)\S+", RegexOptions.NonBacktracking)]
    private static partial Regex UrlQuery();

    [GeneratedRegex(@"eyJ[\w-]{4,}\.[\w-]{4,}\.[\w-]*|\bBearer [\w.~+/=-]{8,}", RegexOptions.NonBacktracking)]
    private static partial Regex Token();
}
