using Amazon;
using Amazon.Runtime;
using Amazon.S3;

namespace Barnabas.Tiering.S3;

/// <summary>The keys that Aiven's plugin has for S3.</summary>
internal sealed class S3Options
{
    public const string BucketKey = "storage.s3.bucket.name";
    public const string RegionKey = "storage.s3.region";
    public const string EndpointKey = "storage.s3.endpoint.url";
    public const string PathStyleKey = "storage.s3.path.style.access.enabled";
    private const string StorageClassKey = "storage.s3.storage.class";
    private const string TimeoutKey = "storage.s3.api.call.timeout";
    private const string AttemptTimeoutKey = "storage.s3.api.call.attempt.timeout";
    private const string CertificateCheckKey = "storage.aws.certificate.check.enabled";

    // The last three change nothing: an object is uploaded in one request, always with its MD5.
    private static readonly string[] Known =
    [
        BucketKey, RegionKey, EndpointKey, PathStyleKey, StorageClassKey, TimeoutKey, AttemptTimeoutKey,
        CertificateCheckKey, .. S3Credentials.Keys, "storage.backend.class", "storage.s3.multipart.upload.part.size",
        "storage.aws.checksum.check.enabled", "storage.s3.legacy.md5.plugin.enabled",
    ];

    private readonly bool _isPathStyle;

    public S3Options(StoreSettings settings)
    {
        if (settings.Keys.Except(Known).FirstOrDefault(key => key.StartsWith("storage.", StringComparison.Ordinal))
            is { } unknown)
        {
            throw StoreSettings.Invalid(unknown, "is not supported by the S3 store");
        }

        settings.AllowOnly(CertificateCheckKey, "true");
        Bucket = Name(settings, BucketKey);
        Region = Name(settings, RegionKey);
        KeyPrefix = settings.Text("key.prefix");
        StorageClass = settings.Text(StorageClassKey);
        if (StorageClass is "GLACIER" or "DEEP_ARCHIVE")
        {
            throw StoreSettings.Invalid(StorageClassKey, "must be a class whose objects can be read at once");
        }

        if (settings.Text(EndpointKey) is { } url)
        {
            Endpoint = Uri.TryCreate(url, UriKind.Absolute, out Uri? parsed)
                && parsed is { Scheme: "http" or "https", UserInfo: "" }
                ? parsed
                : throw StoreSettings.Invalid(EndpointKey, "must be a URL like https://host:port");
        }

        _isPathStyle = settings.Flag(PathStyleKey, false);
        long attemptMs = settings.Number(AttemptTimeoutKey, 30_000, 1, int.MaxValue);
        IdleTimeout = TimeSpan.FromMilliseconds(settings.Number(TimeoutKey, attemptMs, 1, int.MaxValue));
    }

    public string Bucket { get; }

    public string Region { get; }

    public string? KeyPrefix { get; }

    /// <summary>Amazon accepts such a prefix, but stores that treat keys as paths change it.</summary>
    public bool HasIrregularPrefix => KeyPrefix?.Split('/').SkipLast(1).Any(static n => n is "" or "." or "..") == true;

    public string? StorageClass { get; }

    /// <summary>Null for Amazon's own.</summary>
    public Uri? Endpoint { get; }

    /// <summary>How long a call may go without transferring a byte.</summary>
    public TimeSpan IdleTimeout { get; }

    public AmazonS3Config ClientConfig()
    {
        AmazonS3Config config = new()
        {
            ForcePathStyle = _isPathStyle,
            AllowAutoRedirect = false,
            BufferSize = 64 << 10,
            MaxErrorRetry = 2,

            // Many compatible stores reject the SDK's newer checksums.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (Endpoint is null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(Region);
        }
        else
        {
            config.ServiceURL = Endpoint.AbsoluteUri;
            config.AuthenticationRegion = Region;
        }

        return config;
    }

    private static string Name(StoreSettings settings, string key) =>
        settings.Required(key).All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_')
            ? settings.Required(key)
            : throw StoreSettings.Invalid(key, "may contain only letters, digits, '-', '.' and '_'");
}
