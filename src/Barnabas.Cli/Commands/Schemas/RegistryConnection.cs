using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Barnabas.Registry;

namespace Barnabas.Cli;

/// <summary>
/// Requests to any schema registry, as plain JSON, so that fields which our client does not know are passed on.
/// </summary>
internal sealed partial class RegistryConnection : IDisposable
{
    private const int ResponseBytesMax = 256 << 20;

    private const string Prefix = "schema.registry.";

    private static readonly string[] Settings =
    [
        "basic.auth.user.info", "basic.auth.credentials.source", "bearer.auth.token", "bearer.auth.credentials.source",
        "ssl.ca.location", "ssl.certificate.location", "ssl.key.location",
    ];

    private readonly HttpClient _http;
    private readonly List<(string Address, AuthenticationHeaderValue? Login)> _servers = [];
    private readonly CancellationToken _cancellation;
    private int _current;

    /// <param name="settings">Has the keys of Confluent's clients, with or without <c>schema.registry.</c></param>
    public RegistryConnection(string? url, FileInfo? settings, Messages messages, CancellationToken cancellation)
        : this(
            url,
            settings is null
                ? []
                : InputFile.ReadEntries(settings, messages)
                    .ToDictionary(entry => entry.Key, entry => entry.Value.Value),
            cancellation)
    {
    }

    /// <param name="url">Several have commas between them; the next one is used if one cannot be reached.</param>
    public RegistryConnection(string? url, Dictionary<string, string> settings, CancellationToken cancellation)
    {
        url ??= Setting("url") ?? $"http://localhost:{RegistryPorts.Default}";
        bool isLocal = true;
        foreach (string item in UrlSeparator().Split(url))
        {
            if (!Uri.TryCreate(item, UriKind.Absolute, out Uri? uri) || uri.Scheme is not ("http" or "https"))
            {
                throw new CommandFailure("The URL of a registry has the form http(s)://[user:password@]host:port.");
            }

            string? pair = uri.UserInfo == "" ? Setting("basic.auth.user.info") : Uri.UnescapeDataString(uri.UserInfo);
            // Uri removes the dot of "/contexts/.", the default context.
            string path = uri.AbsolutePath.TrimEnd('/');
            path += item.TrimEnd('/').EndsWith("/contexts/.", StringComparison.Ordinal) ? "/:.:" : "";
            _servers.Add((
                $"{uri.Scheme}://{uri.Authority}{path}",
                pair is not null ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(pair)))
                : Setting("bearer.auth.token") is { } token ? new("Bearer", token)
                : null));
            isLocal &= uri.IsLoopback;
        }

        _cancellation = cancellation;
        _http = new(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = !isLocal,
            SslOptions = TlsOf(Setting),
        })
        {
            Timeout = TimeSpan.FromSeconds(30),
            MaxResponseContentBufferSize = ResponseBytesMax,
        };

        string? Setting(string key) =>
            (settings.GetValueOrDefault(Prefix + key) ?? settings.GetValueOrDefault(key))?.Trim();
    }

    /// <summary>
    /// The prefix <c>:.name:</c> if the URL ends in <c>/contexts/.name</c>, empty for the default context; else null.
    /// </summary>
    public string? Context => new Uri(Address).AbsolutePath.Split('/') is not [.., "contexts", var name] ? null
        : Uri.UnescapeDataString(name).Trim(':') switch
        {
            "" or "." => "",
            ['.', ..] dotted => $":{dotted}:",
            var bare => $":.{bare}:",
        };

    private string Address => _servers[_current].Address;

    /// <summary>True for the keys that say where a registry is and how to log in.</summary>
    public static bool IsSetting(string key) =>
        key == $"{Prefix}url" || Array.Exists(Settings, name => key == name || key == Prefix + name);

    /// <summary>True if both have a server with the same URL, apart from its context.</summary>
    public bool SharesServerWith(RegistryConnection other) =>
        _servers.Exists(own => other._servers.Exists(server => RootOf(server.Address) == RootOf(own.Address)));

    /// <summary>The path of a subject.</summary>
    public static string PathOf(string subject) => subject is "" or "." or ".."
        ? throw new CommandFailure($"\"{subject}\" cannot be the name of a subject.")
        : $"subjects/{Uri.EscapeDataString(subject)}";

    public Task<JsonNode> GetAsync(string path) => SendAsync(HttpMethod.Get, path);

    /// <summary>Null if there is no such thing.</summary>
    public Task<JsonNode?> FindAsync(string path) => SendAsync(HttpMethod.Get, path, null, static _ => true);

    /// <summary>Null only if a registry says that there is no such thing; other servers send 404 too.</summary>
    public Task<JsonNode?> FindStrictlyAsync(string path) =>
        SendAsync(HttpMethod.Get, path, null, static json => (json as JsonObject)?["error_code"] is not null);

    public async Task<JsonNode> SendAsync(HttpMethod method, string path, JsonNode? body = null) =>
        (await SendAsync(method, path, body, static _ => false))!;

    public void Dispose() => _http.Dispose();

    public override string ToString() => Address;

    private static (string Host, int Port, string Path) RootOf(string address)
    {
        Uri uri = new(address);
        string[] path = uri.AbsolutePath.TrimEnd('/').Split('/');
        return (
            uri.Host == "localhost" ? "127.0.0.1" : uri.Host,
            uri.Port,
            string.Join('/', path is [.. var root, "contexts", _] ? root : path));
    }

    private static SslClientAuthenticationOptions TlsOf(Func<string, string?> setting)
    {
        SslClientAuthenticationOptions options = new();
        try
        {
            if (setting("ssl.ca.location") is { } authorities)
            {
                options.CertificateChainPolicy = new()
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    RevocationMode = X509RevocationMode.NoCheck,
                };
                options.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(authorities);
            }

            if (setting("ssl.certificate.location") is { } own)
            {
                X509Certificate2Collection chain = [];
                chain.ImportFromPemFile(own);
                options.ClientCertificateContext = SslStreamCertificateContext.Create(
                    X509Certificate2.CreateFromPemFile(own, setting("ssl.key.location")), chain, offline: true);
            }

            return options;
        }
        catch (CryptographicException failure)
        {
            throw new CommandFailure($"The PEM files for the registry cannot be used: {failure.Message}");
        }
    }

    [GeneratedRegex(@",\s*(?=https?://)")]
    private static partial Regex UrlSeparator();

    /// <param name="meansMissing">Whether the status 404 with this body is no error.</param>
    private async Task<JsonNode?> SendAsync(
        HttpMethod method, string path, JsonNode? body, Func<JsonNode?, bool> meansMissing)
    {
        byte[]? content = body is null ? null : Schemas.JsonText.ToBytes(writer => body.WriteTo(writer));
        for (int left = _servers.Count - 1; ; left--, _current = (_current + 1) % _servers.Count)
        {
            using HttpRequestMessage request = new(method, $"{Address}/{path}");
            request.Headers.Authorization = _servers[_current].Login;
            request.Content = content is null ? null : new ByteArrayContent(content)
            {
                Headers = { ContentType = new MediaTypeHeaderValue(RegistryResponse.ContentType) },
            };
            try
            {
                using HttpResponseMessage response = await _http.SendAsync(request, _cancellation);
                JsonNode? json = TryParse(await response.Content.ReadAsByteArrayAsync(_cancellation));
                if (left > 0 && method == HttpMethod.Get && response.StatusCode >= HttpStatusCode.InternalServerError)
                {
                    continue;
                }

                return response.IsSuccessStatusCode && json is not null ? json
                    : response.StatusCode == HttpStatusCode.NotFound && meansMissing(json) ? null
                    : throw new CommandFailure((json as JsonObject)?["message"]?.ToString()
                        ?? $"{Address} does not respond like a schema registry (status {(int)response.StatusCode}).");
            }
            catch (Exception failure) when (
                failure is HttpRequestException or OperationCanceledException && !_cancellation.IsCancellationRequested)
            {
                // A change is repeated elsewhere only if it cannot have arrived.
                if (left == 0 || (method != HttpMethod.Get && (failure as HttpRequestException)?.HttpRequestError
                    is not (HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError)))
                {
                    string cause = failure is HttpRequestException ? failure.GetBaseException().Message : "timeout";
                    throw new CommandFailure($"The schema registry at {Address} does not respond: {cause}");
                }
            }
        }
    }

    private static JsonNode? TryParse(byte[] body)
    {
        try
        {
            return JsonNode.Parse(body);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
