using System.Net;
using Barnabas.Broker;
using Barnabas.Registry;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Barnabas.Host;

/// <summary>Authenticates an HTTP request, limits its memory, and passes it to the registry. Thread-safe.</summary>
/// <param name="tls">The present parameters of the listener.</param>
internal sealed class RegistryEndpoint(
    SchemaRegistry registry, RegistryAccess access, Func<TlsParameters?> tls, RegistryServer.Throttle throttle)
{
    /// <summary>Of all requests that are being received or wait for their response.</summary>
    private const long PendingBytesMax = 64 << 20;

    /// <summary>What a request counts besides its body.</summary>
    private const int RequestBytes = 16 << 10;

    private static readonly TimeSpan BodyTimeout = TimeSpan.FromSeconds(30);

    private readonly RegistryLogins<GatewayUser> _logins = new(
        (user, secret, peer) => registry.Logins.LogIn(access.Listener.Name, user, secret, peer, LazyRegistry.Name),
        throttle,
        TimeProvider.System);

    private long _pendingBytes;

    public static Task SendAsync(HttpResponse http, RegistryResponse response)
    {
        http.StatusCode = response.Status;
        http.ContentType = RegistryResponse.ContentType;
        http.ContentLength = response.Body.Length;
        http.Headers.XContentTypeOptions = "nosniff";
        if (response.Status == StatusCodes.Status401Unauthorized)
        {
            http.Headers.WWWAuthenticate = "Basic realm=\"schema registry\", charset=\"UTF-8\"";
        }

        return http.Body.WriteAsync(response.Body).AsTask();
    }

    public async Task HandleAsync(HttpContext context)
    {
        long reserved = 0;
        try
        {
            access.RefuseWebPages(context.Request);
            IPAddress address = context.Connection.RemoteIpAddress!;
            address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
            if (registry.Logins.IsBanned(address))
            {
                throw new RegistryException(RegistryError.Forbidden, $"max.connections.per.ip is 0 for {address}.");
            }

            GatewayUser user = access.Listener.UsesSasl
                ? await _logins.CheckAsync(
                    context.Request.Headers.Authorization.ToString(), new(address, context.Connection.RemotePort))
                : registry.Logins.Identify(UserOfCertificate(context), address);
            if (registry.Logins.HasExpired(access.Listener.Name, user))
            {
                throw new RegistryException(RegistryError.Unauthenticated, "The token has expired.");
            }

            RegistryRequest request = new(
                context.Request.Method,
                context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget,
                context.Request.Method is "POST" or "PUT" ? await ReadBodyAsync(context, Reserve) : [],
                user.IsAllowed)
            {
                Client = context.Request.Method == "GET" ? "" : $"{user.Principal} from {address}",
            };
            if (registry.TryRespondAtOnce(request) is not { } response)
            {
                Reserve(RequestBytes);
                TaskCompletionSource<RegistryResponse> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
                registry.Submit(request, done.SetResult);
                response = await done.Task;
                // A client that reads slowly keeps its response in memory.
                Reserve(context.Request.Method == "GET" ? response.Body.Length : 0);
            }

            await SendAsync(context.Response, response);
        }
        catch (RegistryException failure)
        {
            await SendAsync(context.Response, RegistryResponse.Failure(failure.Error, failure.Message));
        }
        finally
        {
            Interlocked.Add(ref _pendingBytes, -reserved);
        }

        void Reserve(int bytes)
        {
            reserved += bytes;
            if (bytes > 0 && Interlocked.Add(ref _pendingBytes, bytes) > PendingBytesMax)
            {
                throw new RegistryException(RegistryError.TooManyRequests, "The schema registry is busy. Try again.");
            }
        }
    }

    private static async Task<byte[]> ReadBodyAsync(HttpContext context, Action<int> reserve)
    {
        // Forms are the only bodies that old browsers send to other sites without an Origin.
        if (context.Request.ContentType?.Split(';')[0].Trim() is { } type and not "application/octet-stream"
            && !type.EndsWith("json", StringComparison.OrdinalIgnoreCase))
        {
            throw new RegistryException(RegistryError.UnsupportedMediaType, "Send Content-Type: application/json.");
        }

        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize =
            RegistryRequest.BodyBytesMax;
        using CancellationTokenSource timeout = new(BodyTimeout);
        using MemoryStream body = new();
        byte[] buffer = new byte[4096];
        try
        {
            while (await context.Request.Body.ReadAsync(buffer, timeout.Token) is > 0 and var count)
            {
                reserve(count);
                body.Write(buffer, 0, count);
            }

            return body.ToArray();
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            throw failure is BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge }
                ? new RegistryException(
                    RegistryError.TooLarge, $"A request has at most {RegistryRequest.BodyBytesMax >> 20} MiB.")
                : new RegistryException(RegistryError.BadRequest, "The body did not arrive.");
        }
    }

    /// <summary>The handshake has verified the certificate. Null for an anonymous client.</summary>
    private string? UserOfCertificate(HttpContext context) =>
        access.Listener.UsesTls && context.Connection.ClientCertificate is { } certificate && tls()?.MapUser is { } map
            ? map(certificate.SubjectName) ?? throw new RegistryException(
                RegistryError.Unauthenticated, "No rule of ssl.principal.mapping.rules matches the certificate.")
            : null;
}
