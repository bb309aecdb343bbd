using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Threading.Channels;
using Barnabas.Broker;
using Microsoft.Extensions.Logging;

namespace Barnabas.Host;

/// <summary>
/// Sends the metrics that clients push to a receiver of OTLP over HTTP, one after the other. While the receiver is slow
/// or unavailable, a limited number of messages is queued; further ones are dropped and counted. Callers never wait.
/// </summary>
/// <remarks>
/// As OTLP prescribes, a message is retried with a backoff if there is no response or the status is 429, 502, 503 or
/// 504, and not before the time in <c>Retry-After</c>.
/// </remarks>
internal sealed class OtlpForwarder : ITelemetryReceiver, IDisposable
{
    private const int WaitingMax = 1000;
    private const long WaitingBytesMax = 16 * 1024 * 1024;
    private const int RetriesMax = 5;
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromMinutes(1);

    private readonly Channel<ReadOnlyMemory<byte>> _waiting =
        Channel.CreateBounded<ReadOnlyMemory<byte>>(new BoundedChannelOptions(WaitingMax) { SingleReader = true });

    private readonly CancellationTokenSource _end = new();
    private readonly HttpClient _client = new() { Timeout = WaitTimeout };
    private readonly Uri _receiver;
    private readonly ILogger _log;
    private readonly Func<TimeSpan, CancellationToken, Task> _delay;
    private long _waitingBytes;
    private long _sent;
    private long _dropped;

    /// <param name="receiver">The address of the collector.</param>
    /// <param name="log">Gets an entry when messages begin to be dropped.</param>
    /// <param name="delay">Waits between attempts; null for the real clock.</param>
    public OtlpForwarder(Uri receiver, ILogger log, Func<TimeSpan, CancellationToken, Task>? delay = null)
    {
        _delay = delay ?? Task.Delay;
        // By convention metrics have a path of their own below a bare address.
        _receiver = receiver.AbsolutePath == "/" ? new Uri(receiver, "v1/metrics") : receiver;
        _log = log;
        _ = Task.Run(RunAsync);
    }

    /// <summary>Messages that the receiver has accepted.</summary>
    public long Sent => Volatile.Read(ref _sent);

    /// <summary>Messages that were dropped because the queue was full or the receiver did not accept them.</summary>
    public long Dropped => Volatile.Read(ref _dropped);

    public void Take(ReadOnlyMemory<byte> metrics)
    {
        if (Interlocked.Add(ref _waitingBytes, metrics.Length) > WaitingBytesMax || !_waiting.Writer.TryWrite(metrics))
        {
            Interlocked.Add(ref _waitingBytes, -metrics.Length);
            Interlocked.Increment(ref _dropped);
        }
    }

    public void Dispose()
    {
        _end.Cancel();
        _client.Dispose();
    }

    private async Task RunAsync()
    {
        bool isFailing = false;
        try
        {
            await foreach (ReadOnlyMemory<byte> metrics in _waiting.Reader.ReadAllAsync(_end.Token)
                .ConfigureAwait(false))
            {
                string? failure = await SendAsync(metrics).ConfigureAwait(false);
                Interlocked.Add(ref _waitingBytes, -metrics.Length);
                Interlocked.Increment(ref (failure is null ? ref _sent : ref _dropped));
                if (failure is not null && !isFailing)
                {
                    // Logged once, until a message is accepted again.
                    Log.TelemetryNotTaken(_log, _receiver, failure);
                }

                isFailing = failure is not null;
            }
        }
        catch (OperationCanceledException)
        {
            // The node closes.
        }
    }

    /// <summary>Null if the receiver has accepted it.</summary>
    private async Task<string?> SendAsync(ReadOnlyMemory<byte> metrics)
    {
        for (int retries = 0; ; retries++)
        {
            (string? failure, TimeSpan? retryAfter) = await PostAsync(metrics).ConfigureAwait(false);
            if (retryAfter is not { } requested || retries == RetriesMax)
            {
                return failure;
            }

            // With jitter, so that the brokers of a cluster do not all return at once.
            TimeSpan backoff = FirstBackoff * (1 << retries) * RandomNumberGenerator.GetInt32(80, 121) / 100;
            requested = requested < RetryAfterMax ? requested : RetryAfterMax;
            await _delay(requested > backoff ? requested : backoff, _end.Token).ConfigureAwait(false);
        }
    }

    /// <summary>One attempt. <c>RetryAfter</c> is null if there must be no other.</summary>
    private async Task<(string? Failure, TimeSpan? RetryAfter)> PostAsync(ReadOnlyMemory<byte> metrics)
    {
        try
        {
            using ReadOnlyMemoryContent content = new(metrics);
            content.Headers.ContentType = new MediaTypeHeaderValue("application/x-protobuf");
            using HttpResponseMessage response =
                await _client.PostAsync(_receiver, content, _end.Token).ConfigureAwait(false);
            bool isRetriable = response.StatusCode is HttpStatusCode.TooManyRequests
                or HttpStatusCode.BadGateway
                or HttpStatusCode.ServiceUnavailable
                or HttpStatusCode.GatewayTimeout;
            RetryConditionHeaderValue? header = response.Headers.RetryAfter;
            TimeSpan requested = header?.Delta ?? (header?.Date - TimeProvider.System.GetUtcNow()) ?? TimeSpan.Zero;
            return response.IsSuccessStatusCode
                ? (null, null)
                : ($"HTTP status {(int)response.StatusCode}", isRetriable ? requested : null);
        }
        catch (Exception failure) when (
            failure is HttpRequestException || (failure is OperationCanceledException && !_end.IsCancellationRequested))
        {
            return (failure.Message, TimeSpan.Zero);
        }
    }
}
