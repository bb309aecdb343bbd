using System.Net;
using Amazon.Runtime;

namespace Barnabas.Tiering.S3;

/// <summary>Turns the SDK's exceptions into messages that name the setting to check.</summary>
internal static class S3Errors
{
    public static StoreException Translate(Exception failure, S3Options options, string key)
    {
        // The SDK wraps what the stream of an upload throws.
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause is StoreException own)
            {
                return own;
            }
        }

        string server = options.Endpoint?.Authority ?? $"S3 in {options.Region}";
        (StoreError error, string problem) = failure switch
        {
            AmazonServiceException { StatusCode: not 0 } refusal => Explain(refusal, options, key),
            OperationCanceledException or TimeoutException =>
                (StoreError.Unavailable, $"{server} did not answer for {options.IdleTimeout.TotalMilliseconds} ms"),
            HttpRequestException { HttpRequestError: HttpRequestError.NameResolutionError } => (
                StoreError.Unavailable,
                $"{failure.Message}. Check rsm.config." + (options.Endpoint is null
                    ? S3Options.RegionKey
                    : $"{S3Options.EndpointKey} and rsm.config.{S3Options.PathStyleKey}")),
            _ => (StoreError.Unavailable, $"the request to {server} failed: {OneLine(failure.GetBaseException())}"),
        };
        return new StoreException(error, $"s3://{options.Bucket}: {problem}.", failure);
    }

    public static string PrefixProblem(S3Options options) =>
        $"the store does not support rsm.config.key.prefix={options.KeyPrefix}: use a prefix without a leading slash, "
        + "a double slash, and folders named '.' or '..'";

    public static string OneLine(Exception failure) => failure.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ');

    private static (StoreError, string) Explain(AmazonServiceException refusal, S3Options options, string key) =>
        (refusal.ErrorCode, refusal.StatusCode) switch
        {
            ("NoSuchKey", _) => (StoreError.NotFound, $"{key} does not exist"),
            ("NoSuchBucket" or "InvalidBucketName", _) =>
                (StoreError.Refused, $"the bucket does not exist. Check rsm.config.{S3Options.BucketKey}"),
            ("AuthorizationHeaderMalformed" or "IllegalLocationConstraintException" or "InvalidRegion", _)
                or (_, HttpStatusCode.MovedPermanently) => (
                StoreError.Refused,
                $"{OneLine(refusal)}. Check rsm.config.{S3Options.RegionKey}, which is {options.Region}"),
            ("InvalidAccessKeyId", _) => (StoreError.Refused, "the access key id is unknown"),
            ("SignatureDoesNotMatch", _) when options.HasIrregularPrefix =>
                (StoreError.Refused, $"the secret access key is wrong, or {PrefixProblem(options)}"),
            ("SignatureDoesNotMatch", _) => (StoreError.Refused, "the secret access key is wrong"),
            ("AccessDenied", _) => (StoreError.Refused, $"access to '{key}' is denied: {OneLine(refusal)}"),
            ("BadDigest", _) => (StoreError.Damaged, $"{key} was damaged in transit"),
            ("SlowDown", _) or (_, HttpStatusCode.TooManyRequests) => (StoreError.Throttled, "requests are throttled"),
            (string code, >= HttpStatusCode.InternalServerError or HttpStatusCode.Conflict) =>
                (StoreError.Unavailable, $"{code}: {OneLine(refusal)}"),
            _ => (StoreError.Refused, $"HTTP {(int)refusal.StatusCode} {refusal.ErrorCode}: {OneLine(refusal)}"),
        };
}
