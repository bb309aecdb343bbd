using System.Globalization;
using System.Text.Json;
using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>Prints delegation tokens as <c>kafka-delegation-tokens</c> does, or as JSON.</summary>
internal sealed class TokenPrinter(bool asJson)
{
    /// <summary>In the year 9998. Later times, which stand for never, are shown as this.</summary>
    public const long TimeMaxMs = 253_360_000_000_000;

    public static string List(IEnumerable<string> principals) => $"[{string.Join(", ", principals)}]";

    public void Announce(string line)
    {
        if (!asJson)
        {
            TextOutput.WriteLine(line);
        }
    }

    public void PrintCreated(DelegationToken token)
    {
        if (asJson)
        {
            Console.Out.WriteLine(JsonText.Of(json => Write(json, token)));
            return;
        }

        TextOutput.WriteLine($"Created delegation token with tokenId : {token.TokenId}");
        TextOutput.WriteLine("");
        PrintTable([token]);
    }

    public void PrintAll(IReadOnlyList<DelegationToken> tokens)
    {
        if (!asJson)
        {
            TextOutput.WriteLine($"Total number of tokens : {tokens.Count}");
            PrintTable(tokens);
            return;
        }

        Console.Out.WriteLine(JsonText.Of(json =>
        {
            json.WriteStartArray();
            tokens.ToList().ForEach(token => Write(json, token));
            json.WriteEndArray();
        }));
    }

    public void PrintChanged(string verb, DateTimeOffset expiry) => TextOutput.WriteLine(asJson
        ? $$"""{"expiresMs":{{expiry.ToUnixTimeMilliseconds()}}}"""
        : $"Completed {verb} operation. New expiry date : {DateOf(expiry.ToUnixTimeMilliseconds())}");

    private static void PrintTable(IReadOnlyList<DelegationToken> tokens)
    {
        PrintRow("TOKENID", "HMAC", "OWNER", "REQUESTER", "RENEWERS", "ISSUEDATE", "EXPIRYDATE", "MAXDATE");
        foreach (DelegationToken token in tokens)
        {
            TextOutput.WriteLine("");
            PrintRow(
                token.TokenId,
                Convert.ToBase64String(token.Hmac.Span),
                token.Owner,
                token.Requester,
                List(token.Renewers),
                DateOf(token.IssuedMs),
                DateOf(token.ExpiresMs),
                DateOf(token.MaxMs));
        }
    }

    private static void PrintRow(params string[] cells) => TextOutput.WriteLine(string.Join(
        ' ', cells.Zip([15, 30, 15, 15, 25, 15, 15, 15], static (cell, width) => cell.PadRight(width))));

    private static string DateOf(long unixMs) => DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(unixMs, TimeMaxMs))
        .ToLocalTime().ToString("yyyy-MM-dd'T'HH:mm", CultureInfo.InvariantCulture);

    private static void Write(Utf8JsonWriter json, DelegationToken token)
    {
        json.WriteStartObject();
        json.WriteString("tokenId", token.TokenId);
        json.WriteBase64String("hmac", token.Hmac.Span);
        json.WriteString("owner", token.Owner);
        json.WriteString("requester", token.Requester);
        json.WriteStartArray("renewers");
        token.Renewers.ToList().ForEach(json.WriteStringValue);
        json.WriteEndArray();
        json.WriteNumber("issuedMs", token.IssuedMs);
        json.WriteNumber("expiresMs", token.ExpiresMs);
        json.WriteNumber("maxMs", token.MaxMs);
        json.WriteEndObject();
    }
}
