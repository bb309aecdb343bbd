using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// The response to a long request, if it can be much larger than the request. It consists of pieces that can be
/// produced more than once. A short response is written at once. Otherwise its size is determined first, and then it is
/// written as fast as the peer accepts it, so that only a small part of it is in memory at any time.
/// </summary>
/// <remarks>
/// Either the mailbox for long requests is writing the next pieces, or they wait on the reactor until the peer has
/// accepted the previous ones.
/// </remarks>
/// <param name="request">A long request, which this response answers.</param>
/// <param name="pieces">At least 1. Each piece must be the same every time it is written.</param>
internal abstract class LongReply(Request request, int pieces) : WorkItem, IParkedRequest
{
    /// <summary>A longer response is sent in parts of about this size.</summary>
    public const int TurnBytes = 64 * 1024;

    private OutputBuffer _written = new();
    private int _next;
    private int _counted;
    private long _size;
    private bool _isMeasured;
    private bool _isOnReactor;

    protected short Version => request.Version;

    /// <summary>Begins the response. On the mailbox for long requests.</summary>
    public void Start()
    {
        request.Throttle();
        _written.BeginFrame(request.CorrelationId, request.Api.ResponseHeaderVersion(Version));
        WritePieces();
        if (_next == pieces)
        {
            _written.EndFrame();
            request.ReplyWith(_written);
            return;
        }

        _written.Clear();
        _next = 0;
        request.Mailbox.Post(this);
    }

    /// <summary>Measures or writes the next pieces. On the mailbox for long requests.</summary>
    public sealed override void Run()
    {
        try
        {
            if (!_isMeasured)
            {
                Measure();
            }

            if (_isMeasured)
            {
                _size -= WritePieces();
                Invariant.That(_next < pieces || _size == 0, "a reply is as long as it was measured");
                request.Workspace.Reactor.Post(new Arrival(this));
            }
            else
            {
                request.Mailbox.Post(this);
            }
        }
        catch
        {
            request.Abort();
            throw;
        }
    }

    /// <summary>Sends the written pieces if the peer has accepted the previous ones. On the reactor.</summary>
    public void Continue()
    {
        if (!_isOnReactor || !request.Connection.TakesReplyOf(request))
        {
            return;
        }

        _isOnReactor = false;
        request.Connection.Append(_written);
        if (_next == pieces)
        {
            request.EndWithoutReply();
            return;
        }

        _written = request.Workspace.RentOutput();
        request.Mailbox.Post(this);
        request.Connection.Flush();
    }

    public void Cancel()
    {
        if (_isOnReactor)
        {
            request.EndWithoutReply();
        }
    }

    protected abstract void Write(ref KafkaWriter writer, int piece);

    /// <summary>Counts the errors of the piece that is being produced, unless that was done before.</summary>
    protected void CountErrors(int piece, Action<Action<ErrorCode>> forEachErrorCode)
    {
        if (piece >= _counted)
        {
            _counted = piece + 1;
            forEachErrorCode(request.Counters.CountError);
        }
    }

    private void Measure()
    {
        KafkaWriter measuring = KafkaWriter.Measuring();
        while (_next < pieces && measuring.Position < TurnBytes)
        {
            Write(ref measuring, _next++);
        }

        _size += measuring.Position;
        if (_next == pieces)
        {
            _isMeasured = true;
            _next = 0;
            ReplyBuffer reply = _written.Bytes;
            int start = reply.BeginFrame(request.CorrelationId, request.Api.ResponseHeaderVersion(Version));
            reply.EndFrame(start, bytesElsewhere: _size);
        }
    }

    /// <summary>Writes the next part; returns its size in bytes.</summary>
    private int WritePieces()
    {
        ReplyBuffer reply = _written.Bytes;
        int start = reply.Length;
        while (_next < pieces && reply.Length - start < TurnBytes)
        {
            KafkaWriter measuring = KafkaWriter.Measuring();
            Write(ref measuring, _next);
            KafkaWriter writer = new(reply.Reserve(measuring.Position));
            Write(ref writer, _next);
            _next++;
        }

        return reply.Length - start;
    }

    /// <summary>Written pieces have arrived on the reactor.</summary>
    private void Arrive()
    {
        if (request.Connection.IsClosed)
        {
            request.EndWithoutReply();
            return;
        }

        request.Parked = this;
        _isOnReactor = true;
        Continue();
    }

    private sealed class Arrival(LongReply reply) : WorkItem
    {
        public override void Run() => reply.Arrive();
    }
}
