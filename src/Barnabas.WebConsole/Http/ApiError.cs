namespace Barnabas.WebConsole;

/// <summary>A kind of failure: its HTTP status, and the code by which the pages know it.</summary>
internal sealed record ApiError(int Status, string Code)
{
    public static ApiError Invalid { get; } = new(400, "invalid");

    public static ApiError Confirmation { get; } = new(400, "confirmation");

    public static ApiError Unauthenticated { get; } = new(401, "unauthenticated");

    public static ApiError LoginFailed { get; } = new(401, "login-failed");

    public static ApiError Forbidden { get; } = new(403, "forbidden");

    public static ApiError Csrf { get; } = new(403, "csrf");

    public static ApiError NotFound { get; } = new(404, "not-found");

    public static ApiError Conflict { get; } = new(409, "conflict");

    public static ApiError Limit { get; } = new(429, "limit");

    public static ApiError Internal { get; } = new(500, "internal");

    public static ApiError Unsupported { get; } = new(501, "unsupported");

    public static ApiError Unavailable { get; } = new(503, "unavailable");
}
