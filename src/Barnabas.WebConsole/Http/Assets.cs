using System.Collections.Concurrent;
using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;

namespace Barnabas.WebConsole;

/// <summary>Serves the pages, which are embedded compressed as <c>web/NAME.gz</c>. Thread-safe.</summary>
internal sealed class Assets(Assembly assembly)
{
    private readonly ConcurrentDictionary<string, string> _tags = new(StringComparer.Ordinal);

    public async Task ServeAsync(HttpContext context)
    {
        (HttpRequest request, HttpResponse response) = (context.Request, context.Response);
        if (!HttpMethods.IsGet(request.Method) && !HttpMethods.IsHead(request.Method))
        {
            response.StatusCode = StatusCodes.Status405MethodNotAllowed;
            return;
        }

        string path = request.Path.Value is null or "" or "/" ? "/index.html" : request.Path.Value;
        await using Stream? packed = assembly.GetManifestResourceStream($"web{path}.gz");
        if (packed is null)
        {
            response.StatusCode = StatusCodes.Status404NotFound;
            response.ContentType = "text/plain";
            await response.WriteAsync("try /, /metrics, /health or /ready\n");
            return;
        }

        string tag = _tags.GetOrAdd(path, static (_, content) => TagOf(content), packed);
        response.Headers.ETag = tag;
        response.Headers.CacheControl = "no-cache";
        response.Headers.Vary = "Accept-Encoding";
        if (request.Headers.IfNoneMatch == tag)
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        response.ContentType = ContentTypeOf(path);
        if (request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.Ordinal))
        {
            response.Headers.ContentEncoding = "gzip";
            response.ContentLength = packed.Length;
            await packed.CopyToAsync(response.Body, context.RequestAborted);
            return;
        }

        await using GZipStream unpacked = new(packed, CompressionMode.Decompress);
        await unpacked.CopyToAsync(response.Body, context.RequestAborted);
    }

    private static string TagOf(Stream content)
    {
        string hash = Convert.ToHexStringLower(SHA256.HashData(content), 0, 12);
        content.Position = 0;
        return $"W/\"{hash}\"";
    }

    private static string ContentTypeOf(string path) => Path.GetExtension(path) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".svg" => "image/svg+xml",
        _ => "text/plain; charset=utf-8",
    };
}
