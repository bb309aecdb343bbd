using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Handles a request and encodes its response on another mailbox, so that neither can block a reactor. The request
/// then returns to its reactor, which sends the response.
/// </summary>
/// <param name="handle">Returns false if the request is malformed.</param>
internal class LongRequest(Request request, IMailbox mailbox, Func<bool> handle) : WorkItem
{
    private MonotonicTime _began;
    private long _tookTicks = -1;
    private IApiMessage? _response;

    public IMailbox Mailbox => mailbox;

    /// <summary>The throttle time, which takes effect when the request is back on its reactor.</summary>
    public TimeSpan MuteFor { get; set; }

    protected Request Request => request;

    protected bool IsAborted { get; set; }

    /// <summary>
    /// How long the handler has run, or has been running until <paramref name="now"/>. What the request waited for
    /// before and afterwards is not part of it. From any thread, once the handler has begun.
    /// </summary>
    public TimeSpan HandlingTook(MonotonicTime now)
    {
        long ticks = Volatile.Read(ref _tookTicks);
        return ticks >= 0 ? new TimeSpan(ticks) : now - _began;
    }

    /// <summary>The time since the handler returned; zero while it runs.</summary>
    public TimeSpan WaitedUntil(MonotonicTime now) => now - _began - HandlingTook(now);

    /// <summary>Has the handler run on <see cref="Mailbox"/>.</summary>
    public void Start()
    {
        request.Connection.Counters.OnQueued();
        mailbox.Post(this);
    }

    /// <summary>Runs the handler.</summary>
    public sealed override void Run()
    {
        ConnectionCounters counters = request.Connection.Counters;
        ApiKeyFacts api = request.Api;
        _began = counters.Now;
        counters.OnDequeued();
        try
        {
            if (!handle())
            {
                request.Connection.ReportMalformed(Refusal.OfBody(request.Api, request.Version));
                Abort();
            }
        }
        catch
        {
            Abort();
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

    /// <summary>Has a response encoded on <see cref="Mailbox"/>. From any thread.</summary>
    public void Reply(IApiMessage response)
    {
        _response = response;
        mailbox.Post(request);
    }

    /// <summary>See <see cref="Request.Abort"/>.</summary>
    public virtual void Abort()
    {
        IsAborted = true;
        request.Workspace.Reactor.Post(request);
    }

    /// <summary>
    /// The request was posted: to <see cref="Mailbox"/> to encode its response, or to its reactor to end.
    /// </summary>
    public void Continue()
    {
        if (IsAborted)
        {
            request.CloseAndFinish();
        }
        else if (request.HeldReply is { } written)
        {
            request.Connection.OnReplyWritten(written.MemoryBytes);
            request.Finish();
        }
        else if (_response is { } response)
        {
            _response = null;
            Encode(response);
        }
        else
        {
            request.Finish();
        }
    }

    private void Encode(IApiMessage response)
    {
        OutputBuffer reply = new();
        try
        {
            (response, short version) = request.Prepare(response, request.Version);
            reply.BeginFrame(request.CorrelationId, request.Api.ResponseHeaderVersion(request.Version));
            reply.Bytes.Append(response, version);
            reply.EndFrame();
        }
        catch
        {
            Abort();
            throw;
        }

        request.ReplyWith(reply);
    }
}
