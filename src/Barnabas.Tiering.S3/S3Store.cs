using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Barnabas.Tiering.S3;

/// <summary>A bucket of Amazon S3 or a compatible store.</summary>
public sealed class S3Store : IObjectStore
{
    private const int BufferBytes = 256 << 10;

    private readonly S3Options _options;
    private readonly Func<AWSCredentials> _credentials;
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _gate = new();
    private Task<AmazonS3Client>? _client;

    /// <summary>Does no I/O. Throws <see cref="StoreException"/> if the settings are invalid.</summary>
    public S3Store(StoreSettings settings)
    {
        _options = new S3Options(settings);
        _credentials = S3Credentials.Source(settings, _options.Region);
    }

    public string Location => $"s3://{_options.Bucket}";

    public void Probe()
    {
        try
        {
            SizeOf(_options.KeyPrefix + "probe");
        }
        catch (StoreException failure)
            when (failure.InnerException is AmazonS3Exception { ErrorCode: "NoSuchKey" or "AccessDenied" })
        {
            // There is no such object. A user who may not list the bucket is denied that information.
        }
    }

    public void Put(string key, ObjectContent content) => Upload(key, content, ifNoneMatch: null);

    public bool PutIfAbsent(string key, ObjectContent content)
    {
        try
        {
            Upload(key, content, ifNoneMatch: "*");
            return true;
        }
        catch (StoreException failure) when (HasStatus(failure, HttpStatusCode.PreconditionFailed))
        {
            return false;
        }
    }

    public int Read(string key, long position, Span<byte> destination) =>
        destination.IsEmpty ? 0 : Download(key, position, destination).Count;

    // Not by HEAD, whose errors do not tell a missing key from a missing bucket.
    public long SizeOf(string key) => Download(key, 0, stackalloc byte[1]).Size;

    public IEnumerable<string> List(string prefix)
    {
        string? token = null;
        bool isEmpty = true;
        do
        {
            ListObjectsV2Response page = ListPage(prefix, token);
            foreach (S3Object found in page.S3Objects ?? [])
            {
                isEmpty = false;
                yield return _options.HasIrregularPrefix && !found.Key.StartsWith(prefix, StringComparison.Ordinal)
                    ? throw UnsupportedPrefix()
                    : found.Key;
            }

            token = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (token is not null);

        if (isEmpty && _options.HasIrregularPrefix && HasUnlisted(prefix))
        {
            throw UnsupportedPrefix();
        }
    }

    public void Delete(string key)
    {
        try
        {
            Call(key, (client, idle) => client.DeleteObjectAsync(_options.Bucket, key, idle.Token));
        }
        catch (StoreException failure) when (failure.Error == StoreError.NotFound)
        {
            // Amazon reports success here, but not every compatible store does.
        }
    }

    /// <summary>Also ends the calls that are running.</summary>
    public void Dispose()
    {
        _closing.Cancel();
        if (_client is { IsCompletedSuccessfully: true } client)
        {
            client.Result.Dispose();
        }
    }

    private static bool HasStatus(StoreException failure, HttpStatusCode status) =>
        failure.InnerException is AmazonS3Exception refusal && refusal.StatusCode == status;

    private StoreException UnsupportedPrefix() =>
        new(StoreError.Refused, $"{Location}: {S3Errors.PrefixProblem(_options)}.");

    /// <summary>True if an object can be read with this prefix, but is listed with single slashes.</summary>
    private bool HasUnlisted(string prefix)
    {
        string path = string.Join('/', prefix.Split('/').SkipLast(1).Where(static name => name is not ("" or "."))
            .Append(prefix[(prefix.LastIndexOf('/') + 1)..]));
        try
        {
            return ListPage(path, token: null).S3Objects is [{ Key: var key }, ..]
                && key.StartsWith(path, StringComparison.Ordinal)
                && SizeOf(prefix + key[path.Length..]) >= 0;
        }
        catch (StoreException failure) when (failure.Error is StoreError.NotFound or StoreError.Refused)
        {
            // It is somebody else's prefix.
            return false;
        }
    }

    private ListObjectsV2Response ListPage(string prefix, string? token) => Call(prefix, (client, idle) =>
        client.ListObjectsV2Async(
            new() { BucketName = _options.Bucket, Prefix = prefix, ContinuationToken = token }, idle.Token));

    // One request takes 5 GB, more than any segment has, and unlike a multipart upload leaves nothing if it fails.
    private void Upload(string key, ObjectContent content, string? ifNoneMatch) => Call(key, (client, idle) =>
    {
        CancellationToken token = idle.Token;
        BufferedStream body = new(new UploadStream(content, () => Extend(idle)), 64 << 10);
#pragma warning disable CA5351 // A checksum against accidents, and the only one that all stores verify.
        string digest = Convert.ToBase64String(MD5.HashData(body));
#pragma warning restore CA5351
        body.Position = 0;
        return client.PutObjectAsync(
            new PutObjectRequest
            {
                BucketName = _options.Bucket,
                Key = key,
                InputStream = body,
                ContentType = "application/octet-stream",
                MD5Digest = digest,
                IfNoneMatch = ifNoneMatch,
                StorageClass = _options.StorageClass,
                UseChunkEncoding = false,
                DisableDefaultChecksumValidation = true,
                DisablePayloadSigning = (_options.Endpoint?.AbsoluteUri ?? client.Config.ServiceURL)?
                    .StartsWith("http:", StringComparison.Ordinal) != true,
            },
            token);
    });

    private (int Count, long Size) Download(string key, long position, Span<byte> destination)
    {
        GetObjectRequest request = new()
        {
            BucketName = _options.Bucket,
            Key = key,
            ByteRange = new ByteRange(position, position + destination.Length - 1),
        };
        try
        {
            using GetObjectResponse response = Call(key, (client, idle) => client.GetObjectAsync(request, idle.Token));
            (long? start, long? size) =
                ContentRangeHeaderValue.TryParse(response.ContentRange, out ContentRangeHeaderValue? range)
                    ? (range.From, range.Length)
                    : (0, response.ContentLength);
            if (start != position || size is null || size < position)
            {
                throw new StoreException(StoreError.Damaged, $"{Location} returned a wrong range of {key}.");
            }

            int count = (int)Math.Min(destination.Length, size.Value - position);
            Receive(key, response.ResponseStream, destination[..count]);
            return (count, size.Value);
        }
        catch (StoreException failure) when (HasStatus(failure, HttpStatusCode.RequestedRangeNotSatisfiable))
        {
            return (0, 0);
        }
    }

    // Through a buffer, because only asynchronous reads can be cancelled.
    private void Receive(string key, Stream body, Span<byte> destination)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        while (!destination.IsEmpty)
        {
            Memory<byte> part = buffer.AsMemory(0, Math.Min(BufferBytes, destination.Length));
            int count = Call(key, (_, idle) => body.ReadAtLeastAsync(part, 1, true, idle.Token).AsTask());
            part.Span[..count].CopyTo(destination);
            destination = destination[count..];
        }

        // Not after a failure: the abandoned read may still write to it.
        ArrayPool<byte>.Shared.Return(buffer);
    }

    private T Call<T>(string key, Func<AmazonS3Client, CancellationTokenSource, Task<T>> request)
    {
        using CancellationTokenSource idle = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token);
        try
        {
            Extend(idle);
            AmazonS3Client client = Client().WaitAsync(idle.Token).GetAwaiter().GetResult();
            return request(client, idle).WaitAsync(idle.Token).GetAwaiter().GetResult();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The SDK has no common type for its failures.
            throw _closing.IsCancellationRequested
                ? new StoreException(StoreError.Unavailable, "The node is shutting down.")
                : S3Errors.Translate(failure, _options, key);
        }
    }

    private void Extend(CancellationTokenSource idle)
    {
        idle.Token.ThrowIfCancellationRequested();
        idle.CancelAfter(_options.IdleTimeout);
    }

    private Task<AmazonS3Client> Client()
    {
        lock (_gate)
        {
            return _client is { IsFaulted: false } ? _client : _client = Task.Run(CreateClientAsync);
        }
    }

    private async Task<AmazonS3Client> CreateClientAsync()
    {
        AWSCredentials credentials;
        try
        {
            credentials = _credentials();
            await credentials.GetCredentialsAsync();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            throw new StoreException(
                StoreError.Refused, $"{Location}: no credentials: {S3Errors.OneLine(failure.GetBaseException())}.");
        }

        return new AmazonS3Client(credentials, _options.ClientConfig());
    }
}
