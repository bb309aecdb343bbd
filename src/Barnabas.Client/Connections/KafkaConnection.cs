using System.Buffers;
using System.Net.Security;
using System.Net.Sockets;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// A connection to one broker. Requests are pipelined, and responses arrive in the order of the requests. A wrong
/// correlation id, a response that does not parse, or a request timeout closes the connection and fails all pending
/// requests with a retriable error. Thread-safe.
/// </summary>
/// <remarks>
/// Only the read loop dequeues pending requests, and only <see cref="RequestWriter"/> writes to the socket. The first
/// failure is recorded in <see cref="Close"/>; closing the socket then ends both loops.
/// </remarks>
internal sealed class KafkaConnection : IAsyncDisposable
{
    /// <summary>
    /// The maximum number of requests without a response. Higher than the 5 of a producer, to leave room for metadata
    /// and fetch requests on the same connection. Further callers wait.
    /// </summary>
    private const int InFlightMax = 64;

    /// <summary>How often overdue requests and the end of the connection are looked for, at least.</summary>
    private static readonly TimeSpan CheckIntervalMax = TimeSpan.FromSeconds(10);

    private readonly ClientOptions _options;
    private readonly Stream _stream;
    private readonly string _name;
    private readonly string _host;
    private readonly Lock _gate = new();
    private readonly Queue<PendingRequest> _pending = new();
    private readonly PausedRequests _paused = new();
    private readonly CancellationTokenSource _closed = new();
    private readonly SemaphoreSlim _slots = new(InFlightMax, InFlightMax);
    private readonly RequestWriter _writer;
    private readonly RequestMetrics _metrics;
    private readonly IdleRetirement _idle;

    private long _receivedAt;
    private int _nextCorrelation;
    private KafkaException? _closedBy;
    private BrokerVersions? _versions;
    private Task _reading = Task.CompletedTask;
    private ITimer? _timeoutTimer;
    // True while the application would like to know that the connection is lost.
    private volatile bool _reportsLoss;

    private KafkaConnection(Stream stream, BrokerAddress address, ClientOptions options)
    {
        _stream = stream;
        _options = options;
        _name = address.ToString();
        _host = address.Host;
        _metrics = new RequestMetrics(address);
        _idle = new IdleRetirement(options);
        _writer = new RequestWriter(stream, CompleteOneWay, error => Close(ConnectionLost(error)))
        {
            UsesThreadPool = !options.HasOwnThread,
        };
    }

    /// <summary>
    /// True if new requests can be sent. If the connection <see cref="IsRetired"/>, a new one takes over, and this one
    /// closes when its pending requests have been answered.
    /// </summary>
    public bool IsOpen => Volatile.Read(ref _closedBy) is null && !IsRetired;

    /// <summary>True after <see cref="ClientOptions.ConnectionIdleMax"/> without a request.</summary>
    public bool IsRetired => _idle.IsRetired;

    /// <summary>
    /// The end of the time in which the broker reads no requests, because the client has exceeded a quota (KIP-219).
    /// Requests wait until then, and their timeouts do not run meanwhile.
    /// </summary>
    public MonotonicTime ThrottledUntil
    {
        get
        {
            lock (_gate)
            {
                return _paused.ThrottledUntil;
            }
        }
    }

    /// <summary>Null if no request is pending.</summary>
    public ResponseWait? Wait
    {
        get
        {
            lock (_gate)
            {
                long heard = Math.Max(Volatile.Read(ref _receivedAt), _paused.ThrottledUntil.Ticks);
                return _pending.TryPeek(out PendingRequest? oldest)
                    ? new ResponseWait(new MonotonicTime(Math.Max(heard, oldest.Begun.Ticks)), oldest.UsualWait)
                    : null;
            }
        }
    }

    public BrokerVersions Versions => _versions ?? throw new InvalidOperationException("The connection is not open.");

    /// <summary>
    /// Connects, performs the TLS handshake, requests the API versions and authenticates, all within the connection
    /// setup timeout.
    /// </summary>
    /// <param name="address">The address of the broker.</param>
    /// <param name="options">The options of the client.</param>
    /// <param name="cancellation">Stops the attempt.</param>
    /// <param name="expected">
    /// The broker that should answer at this address; null if it is unknown, or brokers do not check it.
    /// </param>
    /// <exception cref="KafkaException">
    /// The connection failed (<see cref="ErrorCode.NetworkException"/>), authentication failed, or the broker is
    /// too old.
    /// </exception>
    public static async Task<KafkaConnection> OpenAsync(
        BrokerAddress address,
        ClientOptions options,
        CancellationToken cancellation,
        BrokerIdentity? expected = null)
    {
        using CancellationTokenSource timeout = new(options.ConnectionSetupTimeout, options.Time);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        Stream? stream = null;
        KafkaConnection? connection = null;
        try
        {
            stream = await (options.Connect ?? TcpStream.OpenAsync)(address, limit.Token).ConfigureAwait(false);
            stream = options.HasOwnThread && stream is TcpStream socket ? new OwnThreadStream(socket) : stream;
            stream = await ConnectionSetup.EncryptAsync(stream, address, options, limit.Token).ConfigureAwait(false);
            connection = new KafkaConnection(stream, address, options);
            connection.Start();
            connection._versions =
                await ConnectionSetup.NegotiateAsync(connection, address, expected, limit.Token).ConfigureAwait(false);
            await connection.AuthenticateAsync(inline: false, limit.Token).ConfigureAwait(false);
            connection._reportsLoss = true;
            return connection;
        }
        catch (Exception error)
        {
            // Whatever it is, also an error of the application's token callback: the next attempt may succeed.
            if (connection is not null)
            {
                await connection.DisposeAsync().ConfigureAwait(false);
            }

            stream?.Dispose();
            cancellation.ThrowIfCancellationRequested();
            throw error is KafkaException known
                ? known
                : new KafkaException(
                    ErrorCode.NetworkException,
                    $"no connection to {address}: {ConnectionFailures.ReasonOf(error)}",
                    inner: error);
        }
    }

    /// <summary>
    /// Sends a request in the highest version that both sides support. The request is queued when the method returns
    /// (unless <see cref="InFlightMax"/> requests are pending), so requests from one thread are sent in call order.
    /// </summary>
    /// <param name="request">Encoded before the method returns; the caller may change it afterwards.</param>
    /// <param name="highest">The highest version whose fields the request uses.</param>
    /// <param name="timeout">Null for the default request timeout.</param>
    /// <param name="inline">
    /// True to run continuations on the read loop. Only for continuations that are short and do not block.
    /// </param>
    /// <param name="memory">
    /// Receives the memory of the response, so that the caller can return it for reuse; null leaves it to the garbage
    /// collector.
    /// </param>
    /// <param name="cancellation">Stops waiting; the broker may still carry out the request.</param>
    public Task<TResponse> SendAsync<TResponse>(
        IApiMessage request,
        short highest = short.MaxValue,
        TimeSpan? timeout = null,
        bool inline = false,
        ResponseMemory? memory = null,
        CancellationToken cancellation = default)
        where TResponse : class, IMessage<TResponse>, new()
    {
        short version = Versions.Pick(request.ApiKey, highest);
        PendingRequestOf<TResponse> pending = NewPending<TResponse>(request, version, timeout, inline);
        pending.Memory = memory;
        Task<TResponse> result = SendAsync(request, pending, expectsResponse: true, cancellation);
        return cancellation.CanBeCanceled ? result.WaitAsync(cancellation) : result;
    }

    /// <summary>
    /// Sends a request without a response (acks=0). The task completes when the request has been written to the socket.
    /// </summary>
    public Task SendOneWayAsync<TResponse>(IApiMessage request, short highest)
        where TResponse : class, IMessage<TResponse>, new() =>
        SendAsync(
            request,
            NewPending<TResponse>(request, Versions.Pick(request.ApiKey, highest), null, inline: true),
            expectsResponse: false,
            default);

    /// <summary>The one request that can be sent before the versions are known.</summary>
    public Task<ApiVersionsResponse> SendApiVersionsAsync(
        ApiVersionsRequest request, short version, CancellationToken cancellation) =>
        SendAsync(
            request,
            NewPending<ApiVersionsResponse>(request, version, null, inline: false),
            expectsResponse: true,
            cancellation).WaitAsync(cancellation);

    public async ValueTask DisposeAsync()
    {
        _reportsLoss = false;
        Close(new KafkaException(ErrorCode.NetworkException, $"the connection to {_name} was closed by this client"));
        await _reading.ConfigureAwait(false);
    }

    private static bool IsConnectionError(Exception error) =>
        error is SocketException or IOException or ObjectDisposedException;

    private void Start()
    {
        TimeSpan period = TimeSpan.FromTicks(Math.Clamp(
            _options.RequestTimeout.Ticks / 10, TimeSpan.TicksPerMillisecond, CheckIntervalMax.Ticks));
        _timeoutTimer = _options.Time.CreateTimer(
            static state => ((KafkaConnection)state!).CloseIfOverdue(), this, period, period);

        // Closes the connection, and ends the timer, if the other side has closed it already.
        _reading = ReadLoopAsync();
    }

    private PendingRequestOf<TResponse> NewPending<TResponse>(
        IApiMessage request, short version, TimeSpan? timeout, bool inline)
        where TResponse : class, IMessage<TResponse>, new() =>
        new(ApiKeys.Get(request.ApiKey), version, _options.Time.Monotonic, timeout ?? _options.RequestTimeout, inline);

    private async Task<TResponse> SendAsync<TResponse>(
        IApiMessage request,
        PendingRequestOf<TResponse> pending,
        bool expectsResponse,
        CancellationToken cancellation)
        where TResponse : class, IMessage<TResponse>, new()
    {
        (byte[] buffer, int length) =
            RequestEncoder.Encode(request, pending.Api, pending.Version, _options.ClientId);
        pending.UsualWait = ResponseWait.UsualFor(request);
        if (!pending.IsLogin && !_slots.Wait(0, CancellationToken.None))
        {
            await _slots.WaitAsync(cancellation).ConfigureAwait(false);
        }

        OutboundFrame frame = new(buffer, length, expectsResponse ? null : pending);
        bool beginsPause = false;
        lock (_gate)
        {
            MonotonicTime now = _options.Time.Monotonic;
            if (_closedBy is { } reason)
            {
                ArrayPool<byte>.Shared.Return(buffer);
                ReleaseSlot(pending);
                pending.Fail(reason);
            }
            else if (_paused.MustWait(now) && !pending.IsLogin)
            {
                beginsPause = _paused.Count == 0;
                _paused.Add(pending, frame);
            }
            else
            {
                Enqueue(pending, frame, now);
            }
        }

        if (beginsPause)
        {
            using (CallerContext.Leave())
            {
                _ = ResumeAsync();
            }
        }

        _writer.Start();
        return await pending.Task.ConfigureAwait(false);
    }

    // Call under the lock.
    private void Enqueue(PendingRequest pending, OutboundFrame frame, MonotonicTime now)
    {
        pending.Deadline = now + pending.Timeout;
        pending.CorrelationId = _nextCorrelation++;
        RequestEncoder.SetCorrelation(frame.Buffer, pending.CorrelationId);
        if (frame.CompleteOnWrite is null)
        {
            _pending.Enqueue(pending);
        }

        _writer.Add(frame);
    }

    private void ReleaseSlot(PendingRequest request)
    {
        if (!request.IsLogin)
        {
            _slots.Release();
        }
    }

    // Writes the paused requests as soon as that is possible. Runs once for each pause.
    private async Task ResumeAsync()
    {
        // A session that is very short would otherwise be renewed for ever.
        bool isRenewed = false;
        while (true)
        {
            Task? obstacle;
            lock (_gate)
            {
                MonotonicTime now = _options.Time.Monotonic;
                if (_closedBy is not null)
                {
                    return;
                }

                if (now < _paused.ThrottledUntil)
                {
                    double left = Math.Ceiling((_paused.ThrottledUntil - now).TotalMilliseconds);
                    TimeProvider time = _options.HasOwnThread ? OwnThreadTime.For(_options.Time) : _options.Time;
                    obstacle = Task.Delay(TimeSpan.FromMilliseconds(left), time, _closed.Token);
                }
                else if (now >= _paused.ReauthenticateAt && !isRenewed)
                {
                    // Their responses come first, and may take longer than an authentication is given.
                    obstacle = _pending.LastOrDefault()?.Completion;
                }
                else
                {
                    _paused.TakeAll().ForEach(item => Enqueue(item.Request, item.Frame, now));
                    break;
                }
            }

            isRenewed |= obstacle is null;
            await (obstacle ?? ReauthenticateAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _writer.Start();
    }

    private async Task AuthenticateAsync(bool inline, CancellationToken cancellation)
    {
        if (_options.Sasl is { } sasl)
        {
            TimeSpan? lifetime =
                await SaslLogin.RunAsync(this, _host, sasl, inline, cancellation).ConfigureAwait(false);
            lock (_gate)
            {
                _paused.Authenticated(_options.Time.Monotonic, lifetime, _options.Entropy.NextUInt64());
            }
        }
    }

    // On the same connection, because the broker ends a share session with it.
    private async Task ReauthenticateAsync()
    {
        using CancellationTokenSource timeout = new(_options.ConnectionSetupTimeout, _options.Time);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _closed.Token);
        try
        {
            // Code of the application must not run on the threads that send heartbeats.
            bool inline = _options.HasOwnThread && !_options.Sasl!.CallsApplication;
            await AuthenticateAsync(inline, limit.Token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            // Retriable: if the credentials are no longer valid, opening the next connection says so.
            Close(new KafkaException(
                ErrorCode.NetworkException,
                $"re-authentication at {_name} failed: {ConnectionFailures.ReasonOf(error)}",
                inner: error));
        }
    }

    private void CompleteOneWay(PendingRequest request, KafkaException? error)
    {
        _slots.Release();
        if (error is null)
        {
            request.Complete();
        }
        else
        {
            request.Fail(error);
        }
    }

    private async Task ReadLoopAsync()
    {
        ResponseBuffers buffers = new();
        FrameAssembler frames = new(_options.ResponseBytesMax, buffers);
        try
        {
            while (true)
            {
                (_stream as TcpStream)?.Expect(frames.Missing);
                int count = await _stream.ReadAsync(frames.Space()).ConfigureAwait(false);
                if (count == 0)
                {
                    string hint = _versions is null && _stream is not SslStream ? "; it may require TLS" : "";
                    Close(new KafkaException(ErrorCode.NetworkException, $"{_name} closed the connection{hint}"));
                    return;
                }

                Volatile.Write(ref _receivedAt, _options.Time.Monotonic.Ticks);
                frames.Received(count);
                while (frames.TryTake(out ReceivedFrame frame))
                {
                    DispatchInTurn(frame, buffers);
                }
            }
        }
        catch (Exception error) when (IsConnectionError(error))
        {
            Close(ConnectionLost(error));
        }
        catch (KafkaException error)
        {
            Close(error);
        }
    }

    private void DispatchInTurn(ReceivedFrame frame, ResponseBuffers buffers)
    {
        if (!_options.HasOwnThread)
        {
            Dispatch(frame, buffers);
            return;
        }

        lock (OwnThreadTime.Turn)
        {
            Dispatch(frame, buffers);
        }
    }

    private void Dispatch(ReceivedFrame frame, ResponseBuffers buffers)
    {
        KafkaReader reader = new(frame.Bytes);
        int correlation = reader.ReadInt32();
        PendingRequest? pending;
        lock (_gate)
        {
            if (!_pending.TryDequeue(out pending))
            {
                throw new KafkaException(ErrorCode.CorruptMessage, $"{_name} sent a response without a request");
            }
        }

        ReleaseSlot(pending);
        MonotonicTime received = _options.Time.Monotonic;
        try
        {
            if (reader.Failed || correlation != pending.CorrelationId)
            {
                throw new KafkaException(
                    ErrorCode.CorruptMessage,
                    $"{_name} answered request {correlation} instead of {pending.CorrelationId} ({pending.Api.Name})");
            }

            if (pending.Api.ResponseHeaderVersion(pending.Version) >= 1)
            {
                reader.SkipTaggedFields();
            }

            if (frame.IsLarge)
            {
                pending.Memory?.Lend(frame.Array, buffers);
            }

            if (!pending.TryRead(ref reader))
            {
                throw new KafkaException(
                    ErrorCode.CorruptMessage,
                        $"{_name} sent an invalid {pending.Api.Name} response (version {pending.Version})");
            }

            if (pending.ThrottleTimeMs > 0)
            {
                // Before the request completes: its continuation may send the next one.
                Throttle(received, TimeSpan.FromMilliseconds(pending.ThrottleTimeMs));
            }

            pending.Complete();
            _metrics.Answered(pending.Api.Name, received - pending.Begun, pending.ThrottleTimeMs);
        }
        catch (KafkaException error)
        {
            Close(error, current: pending);
            throw;
        }
    }

    private void Throttle(MonotonicTime now, TimeSpan time)
    {
        lock (_gate)
        {
            _paused.Throttle(now + time);
            // The broker reads them afterwards. To give up on them and retry would write their records twice.
            foreach (PendingRequest pending in _pending)
            {
                pending.Deadline += time;
            }
        }
    }

    private KafkaException ConnectionLost(Exception error) => new(
        ErrorCode.NetworkException,
        $"the connection to {_name} was lost: {ConnectionFailures.ReasonOf(error)}",
        inner: error);

    private void CloseIfOverdue()
    {
        MonotonicTime now = _options.Time.Monotonic;
        PendingRequest? overdue = null;
        bool isRetired;
        lock (_gate)
        {
            isRetired = _pending.Count + _paused.Count == 0 && IsRetired;
            _idle.Check(_pending.Count + _paused.Count > 0 || now < _paused.ThrottledUntil, _nextCorrelation, now);
            foreach (PendingRequest pending in _pending)
            {
                if (pending.Deadline <= now)
                {
                    overdue = pending;
                    break;
                }
            }
        }

        if (isRetired)
        {
            _reportsLoss = false;
            Close(new KafkaException(ErrorCode.NetworkException, $"the connection to {_name} has been replaced"));
        }
        else if (overdue is not null)
        {
            Close(new KafkaException(ErrorCode.RequestTimedOut, $"{_name} did not answer {overdue.Api.Name} in time"));
        }
    }

    /// <param name="current">The request whose response is invalid. It fails first, on a closed connection.</param>
    public void Close(KafkaException reason, PendingRequest? current = null)
    {
        List<PendingRequest> unanswered;
        bool wasClosed;
        lock (_gate)
        {
            wasClosed = _closedBy is not null;
            _closedBy ??= reason;
        }

        current?.Fail(reason);
        if (wasClosed)
        {
            return;
        }

        lock (_gate)
        {
            unanswered = [.. _pending];
            _pending.Clear();
            foreach ((PendingRequest request, OutboundFrame frame) in _paused.TakeAll())
            {
                ArrayPool<byte>.Shared.Return(frame.Buffer);
                unanswered.Add(request);
            }
        }

        _closed.Cancel();
        _timeoutTimer?.Dispose();
        _stream.Dispose();
        _writer.Close(reason);
        foreach (PendingRequest request in unanswered)
        {
            request.Fail(reason);
            ReleaseSlot(request);
        }

        if (_reportsLoss)
        {
            _options.Raise(ClientEvent.ConnectionLost(_name, unanswered.Count, reason));
        }
    }
}
