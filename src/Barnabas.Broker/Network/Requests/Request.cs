using System.Text;

using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// A request from its arrival to its response. Handlers respond immediately or park it and respond later. Every request
/// is answered exactly once, or its connection is closed (I-47). Responses are sent in the order of the requests,
/// whatever the order in which handlers respond. Belongs to the reactor of its connection or, if it
/// <see cref="IsLong"/>, to the mailbox for long requests; only <see cref="Reply"/> may be called from any thread.
/// </summary>
/// <remarks>
/// Pooled per reactor. It returns to the pool after it was answered, so a handler that has not answered yet may keep it
/// even if the connection has been closed. What only some requests need is in <see cref="LongRequest"/>,
/// <see cref="BulkRequest"/> and <see cref="Envelope"/>.
/// </remarks>
internal sealed class Request(ReactorWorkspace workspace) : WorkItem, IReplyTo<IApiMessage>
{
    private OutputBuffer? _target;
    private IApiMessage? _response;
    private IParkedRequest? _parked;
    private Envelope? _envelope;
    private LongRequest? _long;
    private Action<IApiMessage>? _amendments;
    private RequestCost _cost;

    public ReactorWorkspace Workspace { get; } = workspace;

    public Connection Connection { get; private set; } = null!;

    /// <summary>The client's principal and address, also if a broker has forwarded the request.</summary>
    public RequestContext Context => _envelope?.Client ?? Connection.Context;

    /// <summary>True if a broker has forwarded the request of a client.</summary>
    public bool IsForwarded => _envelope is not null;

    /// <summary>Null if the node has none. Handlers ask it through <see cref="RequestAccess"/>.</summary>
    public Authorizer? Authorizer { get; set; }

    public ApiKeyFacts Api { get; private set; } = null!;

    public short Version { get; private set; }

    public int CorrelationId { get; private set; }

    /// <summary>The client id; null if the client sent none.</summary>
    public string? ClientId { get; private set; }

    /// <summary>The size of the frame without its length field.</summary>
    public int FrameBytes { get; private set; }

    public MonotonicTime ReceivedAt { get; private set; }

    public ref RequestCost Cost => ref _cost;

    /// <summary>For metrics: a Fetch from a follower, or from a node that replicates the metadata.</summary>
    public bool IsFromFollower { get; set; }

    /// <summary>Set by a handler for an authorized broker, whose principal may share a quota with clients.</summary>
    public bool IsExemptFromQuotas { get; set; }

    /// <summary>
    /// The handler to be notified if the connection is closed before the request is answered; null if none.
    /// </summary>
    public IParkedRequest? Parked
    {
        get => _parked;
        set
        {
            if (_long is BulkRequest bulk)
            {
                bulk.Job = value;
            }
            else
            {
                _parked = value;
                Connection.OnParked(this, value?.HeldBytes ?? 0);
            }
        }
    }

    /// <summary>What <see cref="Parked"/> holds; counted by the connection.</summary>
    public int ParkedBytes { get; set; }

    /// <summary>The next request of the same connection.</summary>
    public Request? NextInOrder { get; set; }

    public bool HasResponse { get; private set; }

    /// <summary>
    /// True if the request is handled, and its response encoded, off the reactor, as bulk requests are. Its connection
    /// is not read from until it is answered.
    /// </summary>
    public bool IsLong => _long is not null;

    /// <summary>
    /// Its connection is not read from until it is answered, as for a long request: its response may be large, or later
    /// requests must not overtake it. Set by the handler before it passes the request on.
    /// </summary>
    public bool StopsReading { get; set; }

    /// <summary>The mailbox on which it is handled.</summary>
    public IMailbox Mailbox => _long?.Mailbox ?? Workspace.Reactor;

    /// <summary>
    /// The response, unless it was written directly to the output: that of a long request, or one that waits for an
    /// earlier response.
    /// </summary>
    public OutputBuffer? HeldReply { get; private set; }

    /// <summary>The counters of its API. A handler that writes the response itself counts its errors there.</summary>
    public RequestCounters Counters => Connection.Counters.Of(Api);

    private bool IsBulk => _long is BulkRequest;

    public void Open(
        Connection connection,
        scoped in RequestFrame frame,
        int frameBytes,
        string? clientId,
        MonotonicTime now)
    {
        Connection = connection;
        Api = frame.Api;
        Version = frame.Version;
        CorrelationId = frame.CorrelationId;
        FrameBytes = frameBytes;
        ClientId = clientId;
        ReceivedAt = now;
        HasResponse = false;
        IsFromFollower = false;
        IsExemptFromQuotas = false;
    }

    /// <summary>
    /// Handles the request on the mailbox for long requests; <paramref name="handle"/> returns false if it is
    /// malformed.
    /// </summary>
    public void HandleLong(Func<bool> handle)
    {
        _long = new LongRequest(this, Workspace.LongRequests, handle);
        _long.Start();
    }

    /// <summary>
    /// Handles Produce or Fetch beside the reactor, on the mailbox for bulk requests, where their jobs also wait.
    /// <paramref name="handle"/> returns false if the request is malformed.
    /// </summary>
    public void HandleBulk(Func<bool> handle)
    {
        BulkRequest bulk = new(this, Workspace.BulkRequests, handle);
        (_long, _parked) = (bulk, bulk);
        bulk.Start();
    }

    /// <summary>The time since its handler returned; zero while that runs.</summary>
    public TimeSpan WaitedUntil(MonotonicTime now) => _long?.WaitedUntil(now) ?? _cost.WaitedUntil(now);

    /// <summary>Working memory of the handler: that of the reactor, or new for a bulk request.</summary>
    public T Scratch<T>()
        where T : class, new() => IsBulk ? new T() : Workspace.Scratch<T>();

    /// <summary>
    /// Replaces the envelope by the request inside it (KIP-590). The response will be wrapped in an envelope, too.
    /// </summary>
    public void Unwrap(Envelope envelope, scoped in RequestFrame inner)
    {
        _envelope = envelope;
        Api = inner.Api;
        Version = inner.Version;
        CorrelationId = inner.CorrelationId;
        ClientId = inner.HasClientId ? Encoding.UTF8.GetString(inner.ClientId) : null;
    }

    /// <summary>
    /// Has the message with which the handler responds changed before it is encoded, on <see cref="Mailbox"/>.
    /// </summary>
    public void Amend<TResponse>(Action<TResponse> change) => _amendments += response =>
    {
        // An envelope that is refused contains no response.
        if (response is TResponse expected)
        {
            change(expected);
        }
    };

    /// <summary>Returns an empty envelope with an error, because the request inside was not handled.</summary>
    public void RefuseUnwrapped(ErrorCode error)
    {
        RestoreEnvelope();
        Reply(new EnvelopeResponse { ErrorCode = (short)error });
    }

    /// <summary>
    /// Charges what this request has used to the quotas of its client, once, before its reply is written or in place of
    /// it. Returns the throttle time for the reply, in milliseconds; until then no further requests of the client are
    /// read.
    /// </summary>
    /// <param name="fetchedBytes">The size of the records in the reply.</param>
    /// <param name="controllerThrottleMs">The throttle time that the controller has returned.</param>
    public int Throttle(long fetchedBytes = 0, int controllerThrottleMs = 0)
    {
        if (Connection.Quotas is not { } quotas
            || (quotas.IsEmpty && controllerThrottleMs == 0)
            || IsExemptFromQuotas
            || Api.Key == ApiKey.WriteTxnMarkers)
        {
            return controllerThrottleMs;
        }

        TimeSpan wait = _cost.Charge(quotas, this, _long, fetchedBytes, controllerThrottleMs);
        if (wait > TimeSpan.Zero)
        {
            Counters.OnThrottled(wait);
        }

        if (_long is not null)
        {
            _long.MuteFor = wait;
        }
        else
        {
            Connection.Mute(wait);
        }

        return (int)Math.Ceiling(wait.TotalMilliseconds);
    }

    /// <summary>
    /// Begins the response: length, correlation id and, if the version has them, empty tagged fields.
    /// </summary>
    public OutputBuffer BeginReply()
    {
        Invariant.That(!HasResponse);
        if (IsBulk)
        {
            _target = new OutputBuffer();
        }
        else if (Connection.IsOldest(this))
        {
            _target = Connection.Output();
        }
        else
        {
            HeldReply = Workspace.RentOutput();
            _target = HeldReply;
        }

        _target.BeginFrame(CorrelationId, Api.ResponseHeaderVersion(Version));
        return _target;
    }

    /// <summary>Ends the reply that <see cref="BeginReply"/> started.</summary>
    public void EndReply()
    {
        OutputBuffer reply = _target!;
        _target = null;
        int memoryBytes = reply.EndFrame();
        if (IsBulk)
        {
            ReplyWith(reply);
            return;
        }

        Connection.OnReplyWritten(memoryBytes);
        Finish();
    }

    /// <summary>
    /// Answers with a message. From any thread: it is encoded on <see cref="Mailbox"/>. If it cannot be encoded, which
    /// is a bug, the connection is closed, so that its peer does not wait for ever, and the exception is thrown.
    /// </summary>
    public void Reply(IApiMessage response)
    {
        if (_long is not null)
        {
            _long.Reply(response);
        }
        else if (Workspace.Reactor.IsCurrent)
        {
            ReplyAs(response, Version);
        }
        else
        {
            _response = response;
            Workspace.Reactor.Post(this);
        }
    }

    /// <summary>
    /// Responds in a different version than that of the request, which only ApiVersions needs. On the reactor.
    /// </summary>
    public void ReplyAs(IApiMessage response, short version)
    {
        if (Connection.IsClosed)
        {
            Finish();
            return;
        }

        try
        {
            (response, version) = Prepare(response, version);
            BeginReply().Bytes.Append(response, version);
        }
        catch
        {
            Abort();
            throw;
        }

        EndReply();
    }

    /// <summary>Answers a long request with an encoded response.</summary>
    public void ReplyWith(OutputBuffer reply)
    {
        HeldReply = reply;
        Workspace.Reactor.Post(this);
    }

    /// <summary>
    /// Ends a request that has no response (Produce with acks=0), or whose response was sent in parts.
    /// </summary>
    public void EndWithoutReply()
    {
        if (IsBulk)
        {
            Workspace.Reactor.Post(this);
        }
        else
        {
            Finish();
        }
    }

    /// <summary>
    /// Ends the request without a response and closes the connection, because later responses cannot be sent without
    /// this one. On <see cref="Mailbox"/>. The caller reports the exception, if there is one.
    /// </summary>
    public void Abort()
    {
        if (_long is not null)
        {
            _long.Abort();
        }
        else
        {
            CloseAndFinish();
        }
    }

    /// <summary>Continues on the mailbox to which the request was posted.</summary>
    public override void Run()
    {
        if (_long is not null)
        {
            _long.Continue();
            return;
        }

        IApiMessage response = _response!;
        _response = null;
        ReplyAs(response, Version);
    }

    /// <summary>Resets the fields that <see cref="Open"/> does not set, for the pool.</summary>
    public void Reset()
    {
        Connection = null!;
        ClientId = null;
        _long = null;
        _parked = null;
        NextInOrder = null;
        HeldReply = null;
        _response = null;
        _target = null;
        _envelope = null;
        _amendments = null;
        StopsReading = false;
        ParkedBytes = 0;
    }

    /// <summary>Amends the response, adds the throttle time, and wraps it if the request came in an envelope.</summary>
    internal (IApiMessage Response, short Version) Prepare(IApiMessage response, short version)
    {
        _amendments?.Invoke(response);
        if (response is IThrottledResponse result
            && Throttle(controllerThrottleMs: result.ThrottleTimeMs) is > 0 and var wait)
        {
            result.ThrottleTimeMs = wait;
        }

        if (_envelope is null)
        {
            // Errors in an envelope are counted by the broker that passes them on.
            (response as IResponse)?.ForEachErrorCode(Counters.CountError);
            return (response, version);
        }

        EnvelopeResponse wrapped = Envelope.Wrap(this, response, version);
        RestoreEnvelope();
        return (wrapped, Version);
    }

    /// <summary>The last step of every request, on the reactor. The object may be reused afterwards.</summary>
    internal void Finish()
    {
        HasResponse = true;
        _parked = null;
        if (_long is not null)
        {
            Connection.Mute(_long.MuteFor);
        }

        Connection.OnResponse(this);
    }

    /// <summary>On the reactor.</summary>
    internal void CloseAndFinish()
    {
        Connection.Close();
        if (!HasResponse)
        {
            Finish();
        }
    }

    private void RestoreEnvelope()
    {
        (Version, CorrelationId) = (_envelope!.Version, _envelope.CorrelationId);
        Api = ApiKeys.Get(ApiKey.Envelope);
        _envelope = null;
    }
}
