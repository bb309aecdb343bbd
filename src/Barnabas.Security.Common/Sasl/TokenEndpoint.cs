using System.ComponentModel;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace Barnabas.Security;

/// <summary>
/// Requests OAuth tokens with the client credentials grant (RFC 6749, section 4.4) and caches each for 80 % of its
/// lifetime: the shorter of <c>expires_in</c> and the time until its <c>exp</c>. If its renewal fails, a token is used
/// until it expires. Thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TokenEndpoint(Uri endpoint, string id, string secret, string? scope)
{
    private const double CachedFraction = 0.8;
    private const int ReasonLengthMax = 500;
    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RenewalTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RenewalBackoff = TimeSpan.FromSeconds(10);

    private readonly string _name = IdentityProvider.NameOf(endpoint);

    private CachedToken? _cached;

    /// <summary>How the endpoint is reached.</summary>
    public IdentityProvider Provider { get; init; } = new();

    internal TimeProvider Time { get; init; } = TimeProvider.System;

    private TimeSpan Now => Time.GetElapsedTime(0);

    /// <summary>Blocks.</summary>
    /// <inheritdoc cref="GetAsync"/>
    public string Get() => GetAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult();

    /// <summary>Returns a valid token. Concurrent callers may each request one; the last is cached.</summary>
    /// <exception cref="SaslException">The endpoint returned none.</exception>
    public async ValueTask<string> GetAsync(CancellationToken cancellation)
    {
        if (Volatile.Read(ref _cached) is { } cached && Now < cached.ExpiresAt)
        {
            if (Now < cached.RenewAt)
            {
                return cached.Token;
            }

            using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            limit.CancelAfter(RenewalTimeout);
            try
            {
                return await RenewAsync(limit.Token).ConfigureAwait(false);
            }
            catch (Exception error) when (error is SaslException or OperationCanceledException)
            {
                cancellation.ThrowIfCancellationRequested();
                Interlocked.CompareExchange(ref _cached, cached with { RenewAt = Now + RenewalBackoff }, cached);
                if (Now < cached.ExpiresAt)
                {
                    return cached.Token;
                }
            }
        }

        return await RenewAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Removes a token that was rejected from the cache, unless it has been replaced already.</summary>
    public void Discard(string token)
    {
        if (Volatile.Read(ref _cached) is { } cached && cached.Token == token)
        {
            Interlocked.CompareExchange(ref _cached, null, cached);
        }
    }

    // Null unless the token is a JWT with an expiry. The signature does not matter: the broker verifies it.
    private static TimeSpan? LifetimeOf(string token)
    {
        if (token.Split('.') is not [_, string payload, _])
        {
            return null;
        }

        try
        {
            string base64 = payload.Replace('-', '+').Replace('_', '/').PadRight((payload.Length + 3) / 4 * 4, '=');
            using JsonDocument claims = JsonDocument.Parse(Convert.FromBase64String(base64));
            double left = claims.RootElement.GetProperty("exp").GetDouble()
                - TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
            return TimeSpan.FromSeconds(Math.Clamp(left, 0, int.MaxValue));
        }
        catch (Exception error) when (
            error is FormatException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    private async Task<string> RenewAsync(CancellationToken cancellation)
    {
        (string token, TimeSpan lifetime) = await RequestAsync(cancellation).ConfigureAwait(false);
        Volatile.Write(ref _cached, new CachedToken(token, Now + (lifetime * CachedFraction), Now + lifetime));
        return token;
    }

    private async Task<(string Token, TimeSpan Lifetime)> RequestAsync(CancellationToken cancellation)
    {
        Dictionary<string, string> form = new() { ["grant_type"] = "client_credentials" };
        if (!string.IsNullOrWhiteSpace(scope))
        {
            form["scope"] = scope;
        }

        using FormUrlEncodedContent content = new(form);
        using HttpRequestMessage request = new(HttpMethod.Post, endpoint) { Content = content };
        request.Headers.Authorization = new AuthenticationHeaderValue(
            "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{id}:{secret}")));
        request.Headers.Accept.ParseAdd("application/json");
        using HttpClient http = Provider.CreateClient();
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, cancellation).ConfigureAwait(false);
            string body = await response.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false);
            if (!response.IsSuccessStatusCode)
            {
                throw Refusal(response.StatusCode, body);
            }

            using JsonDocument json = JsonDocument.Parse(body);
            string token = TextOf(json, "access_token") ?? TextOf(json, "id_token")
                ?? throw new JsonException("the response has no access_token");
            TimeSpan? left = LifetimeOf(token);
            // Some servers send the number as a string.
            TimeSpan lifetime = json.RootElement.TryGetProperty("expires_in", out JsonElement expires)
                && int.TryParse(expires.ToString(), CultureInfo.InvariantCulture, out int seconds)
                    ? TimeSpan.FromSeconds(seconds)
                    : left ?? DefaultLifetime;
            // A gateway that caches responses repeats the first expires_in. Brokers go by exp.
            return (token, left < lifetime ? left.Value : lifetime);
        }
        catch (Exception error) when (
            error is HttpRequestException or JsonException or KeyNotFoundException or InvalidOperationException
            || (error is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            string reason = SaslText.Printable(error.GetBaseException().Message, ReasonLengthMax);
            throw new SaslException($"{_name} returned no token: {reason}", isRetriable: true, error);
        }
    }

    private static string? TextOf(JsonDocument json, string name) =>
        json.RootElement.TryGetProperty(name, out JsonElement value) ? value.GetString() : null;

    // A wrong id, secret or scope does not go away by retrying (RFC 6749, section 5.2).
    private SaslException Refusal(HttpStatusCode status, string body)
    {
        bool isFinal = status is HttpStatusCode.BadRequest or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
        return new SaslException($"{_name} returned no token: {(int)status} {status}{ReasonOf(body)}", !isFinal);
    }

    // Only the fields that are meant for it: other content might repeat the request with the secret.
    private static string ReasonOf(string body)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(body);
            // Okta has names of its own.
            IEnumerable<string> reasons = json.RootElement.EnumerateObject()
                .Where(
                    static property => property.Name is "error" or "error_description" or "errorCode" or "errorSummary")
                .Select(static property => $", {property.Value}");
            return SaslText.Printable(string.Concat(reasons), ReasonLengthMax);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return "";
        }
    }

    private sealed record CachedToken(string Token, TimeSpan RenewAt, TimeSpan ExpiresAt);
}
