using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Barnabas.WebConsole;

/// <summary>What a token says about itself. It grants nothing: the brokers check the token.</summary>
/// <param name="Label">Names the user if no broker does. Different tokens have different labels.</param>
internal sealed record TokenClaims(string Subject, string Label, DateTimeOffset? Expiry)
{
    private const string NoSubject = "token";
    private const int FingerprintBytes = 8;
    private const double ExpirySecondsMax = 2e11;

    public static TokenClaims Of(string token)
    {
        (string subject, DateTimeOffset? expiry) = Read(token);
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(token));
        return new(subject, $"{subject} ({Convert.ToHexStringLower(hash, 0, FingerprintBytes)})", expiry);
    }

    private static (string Subject, DateTimeOffset? Expiry) Read(string token)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(
                Base64Url.DecodeFromChars(token.Split('.') is [_, var payload, ..] ? payload : ""));
            JsonElement claims = json.RootElement;
            return (
                claims.TryGetProperty("sub", out JsonElement subject) ? subject.GetString() ?? NoSubject : NoSubject,
                claims.TryGetProperty("exp", out JsonElement end)
                    ? DateTimeOffset.UnixEpoch.AddSeconds(Math.Clamp(end.GetDouble(), 0, ExpirySecondsMax))
                    : null);
        }
        catch (Exception failure) when (failure is FormatException or JsonException or InvalidOperationException)
        {
            return (NoSubject, null);
        }
    }
}
