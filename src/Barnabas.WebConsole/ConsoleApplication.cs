using System.Net;
using System.Text.Json;
using Barnabas.Client;
using Barnabas.Kernel;
using Microsoft.AspNetCore.Http;

namespace Barnabas.WebConsole;

/// <summary>The web console: answers requests for its pages and its API. Thread-safe.</summary>
public sealed class ConsoleApplication : IAsyncDisposable
{
    private readonly ConsoleOptions _options;
    private readonly RequestGuard _guard;
    private readonly Assets _assets = new(typeof(ConsoleApplication).Assembly);
    private readonly SessionStore _sessions;
    private readonly SessionApi _login;
    private readonly SchemaCache _schemas;
    private readonly PlansApi _plans;
    private readonly Dictionary<string, Route> _routes;

    public ConsoleApplication(ConsoleOptions options)
    {
        _options = options;
        _guard = new RequestGuard(options.AllowedHosts, options.IsLocalOnly);
        _sessions = new SessionStore(options);
        _login = new SessionApi(options, _sessions);
        _schemas = new SchemaCache(options.SchemaRegistry, options.OwnRegistry, options.Time);
        _plans = new PlansApi(options);
        _routes = Routes.All(options, _schemas, _plans).ToDictionary(static route => route.Path);
    }

    internal IEnumerable<Route> ApiRoutes => _routes.Values;

    public async Task HandleAsync(HttpContext context)
    {
        RequestGuard.AddHeaders(context.Response);
        JsonBody.Allow(context);
        try
        {
            _guard.CheckHost(context.Request);
            if (!context.Request.Path.StartsWithSegments("/api", StringComparison.Ordinal, out PathString rest))
            {
                await _assets.ServeAsync(context);
                return;
            }

            _guard.CheckOrigin(context.Request);
            context.Response.Headers.CacheControl = "no-store";
            RefuseBanned(ClientAddress.Of(context, _options.TrustedProxies));
            string path = rest.Value?.TrimStart('/') ?? "";
            if (await (_login.TryRespond(context, path) ?? CallAsync(context, path)) is { } reply)
            {
                await WriteAsync(context.Response, reply);
            }
        }
        catch (Exception) when (context.RequestAborted.IsCancellationRequested)
        {
            // Nobody waits for the answer.
        }
        catch (Exception failure)
        {
            await FailAsync(context, failure);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _plans.DisposeAsync();
        await _sessions.DisposeAsync();
        _schemas.Dispose();
    }

    /// <summary>Also checks the proxy, because any peer on loopback can claim to be one.</summary>
    private void RefuseBanned(ClientAddress client)
    {
        IPAddress address = client.Proxy is { } proxy && _options.IsBanned(proxy) ? proxy : client.Address;
        if (_options.IsBanned(address))
        {
            throw new ApiException(ApiError.Forbidden, $"max.connections.per.ip is 0 for {address}.");
        }
    }

    private async Task<object?> CallAsync(HttpContext context, string path)
    {
        UserSession session = _login.SessionOf(context)
            ?? throw new ApiException(ApiError.Unauthenticated, _options.LoginRefusal ?? "Log in first.");
        if (!_routes.TryGetValue(path, out Route? route) || route.Method != context.Request.Method)
        {
            throw new ApiException(ApiError.NotFound, $"There is no {context.Request.Method} api/{path}.");
        }

        JsonBody body = default;
        if (route.IsChange)
        {
            RequestGuard.CheckToken(context.Request, session.CsrfToken);
            body = await JsonBody.ReadAsync(context);
        }

        await RequireCredentialsAsync(session, route);
        HostAclGuard hosts = new(_options, context, session);
        await hosts.CheckAsync();
        using CancellationTokenSource cancellation =
            CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, session.Ended);
        cancellation.CancelAfter(route.Timeout);
        ApiCall call = new(context, session, body, cancellation.Token);
        Task watching = Task.WhenAll(
            hosts.WatchAsync(cancellation),
            _options.NeedsLogin ? _sessions.WatchAsync(session, cancellation) : Task.CompletedTask);
        string outcome = "done";
        try
        {
            return await session.RunAsync(route, call);
        }
        catch (Exception failure)
        {
            outcome = $"failed: {ApiException.From(failure)?.Error.Code}";
            if (_options.NeedsLogin && (session.Ended.IsCancellationRequested
                || failure is KafkaException { ErrorCode: ErrorCode.SaslAuthenticationFailed }))
            {
                await _sessions.EndAsync(session);
                throw SessionEnded();
            }

            throw;
        }
        finally
        {
            session.LastUsed = _options.Time.GetUtcNow();
            if (call.Subject is { } subject)
            {
                session.Caches.Clear();
                _options.Audit($"{session.User ?? "anonymous"} from "
                    + $"{ClientAddress.Of(context, _options.TrustedProxies)}: {route.Path} {subject}: {outcome}");
            }

            if (_options.NeedsLogin || !watching.IsCompleted)
            {
                await cancellation.CancelAsync();
                await watching;
            }
        }
    }

    /// <summary>A change relies on no earlier check: a removed user could give herself a new password.</summary>
    private async Task RequireCredentialsAsync(UserSession session, Route route)
    {
        switch (await _sessions.CheckAsync(session, route.IsChange ? TimeSpan.Zero : CredentialCheck.ValidFor))
        {
            case CredentialStatus.Refused:
                throw SessionEnded();
            case CredentialStatus.Unknown:
                throw new ApiException(
                    ApiError.Unavailable,
                    "Your login cannot be confirmed: the brokers do not answer, or have no contact with a controller. "
                        + "\"barnabas cluster health\" shows the cause.");
        }
    }

    private static ApiException SessionEnded() => new(ApiError.Unauthenticated, "The session has ended. Log in again.");

    private async Task FailAsync(HttpContext context, Exception failure)
    {
        ApiException? known = ApiException.From(failure);
        if (known is null)
        {
            _options.Failed(context.Request.Path, failure);
            known = new ApiException(ApiError.Internal, "The console failed. Its log has the details.");
        }

        if (context.Response.HasStarted)
        {
            // A download that is cut short must not look complete.
            context.Abort();
            return;
        }

        context.Response.StatusCode = known.Error.Status;
        context.Response.Headers.ContentDisposition = default;
        await WriteAsync(context.Response, known.View);
    }

    private static async Task WriteAsync(HttpResponse response, object reply)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(reply, reply.GetType(), ConsoleJson.Default);
        response.ContentType = "application/json; charset=utf-8";
        response.ContentLength = json.Length;
        await response.Body.WriteAsync(json);
    }
}
