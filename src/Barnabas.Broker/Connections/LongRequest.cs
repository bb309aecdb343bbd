using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Handles a request on the mailbox for long requests, so that neither the request nor its response can block a
/// reactor.
/// </summary>
/// <param name="handle">Returns false if the request is malformed.</param>
internal sealed class LongRequest(Request request, Func<bool> handle) : WorkItem
{
    private MonotonicTime _began;
    private long _tookTicks = -1;

    /// <summary>
    /// How long the handler has run, or has been running until <paramref name="now"/>. What the request waited for
    /// before and afterwards is not part of it. From any thread, once the handler has begun.
    /// </summary>
    public TimeSpan HandlingTook(MonotonicTime now)
    {
        long ticks = Volatile.Read(ref _tookTicks);
        return ticks >= 0 ? new TimeSpan(ticks) : now - _began;
    }

    public override void Run()
    {
        ConnectionCounters counters = request.Connection.Counters;
        ApiKeyFacts api = request.Api;
        _began = counters.Now;
        try
        {
            if (!handle())
            {
                request.Connection.ReportMalformed(Refusal.OfBody(request.Api, request.Version));
                request.LoseLong();
            }
        }
        catch
        {
            request.LoseLong();
            throw;
        }
        finally
        {
            // The request may be answered already, and its object be in use for another one.
            TimeSpan took = counters.Now - _began;
            Volatile.Write(ref _tookTicks, took.Ticks);
            counters.Of(api).OnHandled(took);
        }
    }
}
