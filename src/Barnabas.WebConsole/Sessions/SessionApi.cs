using System.Buffers.Text;
using System.Net;
using System.Text.Json;
using Barnabas.Client;
using Barnabas.Kernel;
using Microsoft.AspNetCore.Http;

namespace Barnabas.WebConsole;

/// <summary>The routes that need no session: its description, login and logout.</summary>
internal sealed class SessionApi(ConsoleOptions options, SessionStore sessions)
{
    private const int LoginBytesMax = 64 * 1024;
    private const int UserLengthMax = 256;
    private const string TokenUser = "token";

    private readonly LoginLimiter _limiter = new(options.Time);

    /// <summary>Null if the route is not one of these.</summary>
    public Task<object?>? TryAnswer(HttpContext context, string path) => (context.Request.Method, path) switch
    {
        ("GET", "session") => Task.FromResult<object?>(View(context, options.NeedsLogin ? SessionOf(context) : null)),
        ("POST", "login") => LogInAsync(context),
        ("POST", "logout") => LogOutAsync(context),
        _ => null,
    };

    public UserSession? SessionOf(HttpContext context) =>
        !options.NeedsLogin ? sessions.Shared()
        : context.Request.Cookies[CookieName(context)] is { } id ? sessions.Find(id)
        : null;

    private async Task<object?> LogInAsync(HttpContext context)
    {
        UserSession? former = options.NeedsLogin ? SessionOf(context) : null;
        RequestGuard.CheckToken(context.Request, former?.CsrfToken ?? sessions.SharedToken);
        if (Refusal(context) is { } refusal)
        {
            throw new ApiException(ApiError.Forbidden, refusal);
        }

        JsonBody.Allow(context, LoginBytesMax);
        (string user, SaslCredentials credentials) = Credentials(await JsonBody.ReadAsync(context));
        IPAddress? address = context.Connection.RemoteIpAddress;
        LoginLimiter.Attempt attempt = _limiter.Begin(address, user);
        UserSession session;
        try
        {
            session = await sessions.LogInAsync(user, credentials, context.RequestAborted);
        }
        catch (KafkaException failure) when (
            failure.ErrorCode is ErrorCode.SaslAuthenticationFailed or ErrorCode.UnsupportedSaslMechanism)
        {
            options.Audit($"{user} from {address}: login with {credentials.Mechanism} failed");
            throw new ApiException(
                ApiError.LoginFailed,
                $"The cluster does not accept these credentials with {credentials.Mechanism}.",
                failure.ErrorCode);
        }

        _limiter.Succeeded(attempt);
        options.Audit($"{user} from {address}: logged in with {credentials.Mechanism}");
        if (former is not null)
        {
            await sessions.EndAsync(former);
        }

        context.Response.Cookies.Append(CookieName(context), session.Id, Cookie(context));
        return View(context, session);
    }

    private async Task<object?> LogOutAsync(HttpContext context)
    {
        if (options.NeedsLogin && SessionOf(context) is { } session)
        {
            RequestGuard.CheckToken(context.Request, session.CsrfToken);
            await sessions.EndAsync(session);
            context.Response.Cookies.Delete(CookieName(context), Cookie(context));
        }

        return new Route.Nothing();
    }

    private (string User, SaslCredentials Credentials) Credentials(JsonBody body)
    {
        string mechanism = body.Text("mechanism");
        if (!options.Mechanisms.Contains(mechanism))
        {
            throw ApiException.Invalid(options.NeedsLogin
                ? $"mechanism must be one of {string.Join(", ", options.Mechanisms)}."
                : "This console has no login.");
        }

        if (mechanism == "OAUTHBEARER")
        {
            string token = body.Text("token").Trim();
            return (Checked(SubjectOf(token)), SaslCredentials.OAuthBearer(_ => new ValueTask<string>(token)));
        }

        (string user, string password) = (Checked(body.Text("username")), body.Text("password"));
        return (user, mechanism switch
        {
            "PLAIN" => SaslCredentials.Plain(user, password),
            "SCRAM-SHA-256" => SaslCredentials.ScramSha256(user, password),
            _ => SaslCredentials.ScramSha512(user, password),
        });

        static string Checked(string user) => user.Length <= UserLengthMax && !user.Any(char.IsControl)
            ? user
            : throw ApiException.Invalid($"A user name has at most {UserLengthMax} printable characters.");
    }

    /// <summary>The name to show for a token. It grants nothing: the brokers check the token.</summary>
    private static string SubjectOf(string token)
    {
        try
        {
            using JsonDocument claims = JsonDocument.Parse(
                Base64Url.DecodeFromChars(token.Split('.') is [_, var payload, ..] ? payload : ""));
            return claims.RootElement.TryGetProperty("sub", out JsonElement subject)
                ? subject.GetString() ?? TokenUser
                : TokenUser;
        }
        catch (Exception failure) when (failure is FormatException or JsonException or InvalidOperationException)
        {
            return TokenUser;
        }
    }

    private string? Refusal(HttpContext context) => options.LoginRefusal
        ?? (!options.NeedsLogin || options.AllowsPlainHttp || IsPrivate(context)
            ? null
            : "Your password would cross the network unencrypted. Use HTTPS or an SSH tunnel, or set "
                + "barnabas.console.allow.plain.http (--allow-plain-http of barnabas console).");

    /// <summary>True if all of the way from the browser is encrypted or on this machine.</summary>
    private static bool IsPrivate(HttpContext context) =>
        (context.Request.IsHttps || (context.Connection.RemoteIpAddress is { } peer && IPAddress.IsLoopback(peer)))
        && (!RequestGuard.IsProxied(context.Request) || RequestGuard.BrowserUsesTls(context.Request));

    private SessionView View(HttpContext context, UserSession? session) => new(
        options.NeedsLogin,
        !options.NeedsLogin || session is not null,
        session?.User,
        options.Mechanisms,
        Refusal(context),
        session?.CsrfToken ?? sessions.SharedToken,
        options.Version,
        options.SchemaRegistry is not null,
        options.NodeId);

    // Browsers share cookies between the ports of a host, and several nodes may run on one.
    private static string CookieName(HttpContext context) => $"barnabas-session-{context.Connection.LocalPort}";

    private static CookieOptions Cookie(HttpContext context) => new()
    {
        HttpOnly = true,
        SameSite = SameSiteMode.Strict,
        Secure = RequestGuard.BrowserUsesTls(context.Request),
    };

    internal sealed record SessionView(
        bool LoginRequired,
        bool Authenticated,
        string? User,
        IReadOnlyList<string> Mechanisms,
        string? LoginRefused,
        string CsrfToken,
        string Version,
        bool SchemaRegistry,
        int? ServedBy);
}
