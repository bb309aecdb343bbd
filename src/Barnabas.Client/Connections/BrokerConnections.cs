using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// The connections of one client: at most one per broker and purpose. Connections are opened on first use and reopened
/// after failures with exponential backoff. Thread-safe.
/// </summary>
internal sealed class BrokerConnections(ClientOptions options) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(int Broker, ConnectionPurpose Purpose), ConnectionSlot> _slots = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly Backoff _backoff = new(options.ReconnectBackoff, options.ReconnectBackoffMax);
    // True if the last broker that was connected to checks a BrokerIdentity. Older ones would cost a round trip more.
    private volatile bool _areChecking;
    private volatile KafkaException? _failure;

    /// <summary>Why connecting has failed since a connection was last opened; null if it has not.</summary>
    public KafkaException? Failure => _failure;

    /// <summary>The cluster that the brokers with ids from 0 on belong to; null if it is unknown.</summary>
    public string? ClusterId { get; set; }

    /// <summary>
    /// Returns the open connection, or null while one is being opened. In that case <paramref name="opened"/> runs when
    /// opening has succeeded or failed.
    /// </summary>
    public KafkaConnection? TryGet(int broker, ConnectionPurpose purpose, BrokerAddress address, Action<Task> opened)
    {
        Task<KafkaConnection> opening = OpenOnce(broker, purpose, address);
        if (opening.IsCompletedSuccessfully)
        {
            return opening.Result;
        }

        _ = opening.ContinueWith(
            static (task, state) => ((Action<Task>)state!)(task), opened, CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return null;
    }

    /// <summary>
    /// Returns the open connection; waits for the reconnect backoff and for the connection to be opened.
    /// </summary>
    /// <exception cref="KafkaException">The connection could not be opened.</exception>
    public Task<KafkaConnection> GetAsync(
        int broker, ConnectionPurpose purpose, BrokerAddress address, CancellationToken cancellation) =>
        OpenOnce(broker, purpose, address).WaitAsync(cancellation);

    /// <summary>The connections to known brokers that have waited for longer than usual.</summary>
    public IReadOnlyList<(int Broker, ConnectionSlot Slot, MonotonicTime Since)> Overdue(MonotonicTime now)
    {
        KeyValuePair<(int Broker, ConnectionPurpose Purpose), ConnectionSlot>[] slots;
        lock (_gate)
        {
            slots = [.. _slots];
        }

        List<(int, ConnectionSlot, MonotonicTime)> overdue = [];
        foreach (((int broker, _), ConnectionSlot slot) in slots)
        {
            if (broker >= 0 && slot.Wait is { } wait && wait.IsOverdue(now))
            {
                overdue.Add((broker, slot, wait.Since));
            }
        }

        return overdue;
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        List<Task<KafkaConnection>> all = [];
        lock (_gate)
        {
            foreach (ConnectionSlot slot in _slots.Values)
            {
                all.Add(slot.Opening);
            }
        }

        foreach (Task<KafkaConnection> opening in all)
        {
            try
            {
                KafkaConnection connection = await opening.ConfigureAwait(false);
                await connection.DisposeAsync().ConfigureAwait(false);
            }
            catch (Exception error) when (error is KafkaException or OperationCanceledException)
            {
                // It was never opened, so there is nothing to close.
            }
        }

        _closing.Dispose();
        await options.FinishEventsAsync().ConfigureAwait(false);
    }

    private Task<KafkaConnection> OpenOnce(int broker, ConnectionPurpose purpose, BrokerAddress address)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_closing.IsCancellationRequested, this);
            bool known = _slots.TryGetValue((broker, purpose), out ConnectionSlot? slot);
            if (known && slot!.Address == address && slot.IsUsable)
            {
                return slot.Opening;
            }

            // The failure count carries over between attempts until a connection has been opened.
            int failures = known && slot!.Address == address ? slot.FailuresBefore : 0;
            using (CallerContext.Leave())
            {
                TimeSpan pause = failures > 0 ? _backoff.Wait(failures, options.Entropy) : TimeSpan.Zero;
                // It has no timer and no link, so it need not be disposed.
                CancellationTokenSource attempt = new();
                Task<KafkaConnection> opening = OpenAfterPauseAsync(broker, purpose, address, pause, attempt.Token);
                _slots[(broker, purpose)] =
                    new ConnectionSlot(address, opening, failures, attempt, options.Time.Monotonic + pause);
                return opening;
            }
        }
    }

    // A group member must reach its coordinator in time, whatever the application does to the thread pool.
    private ClientOptions OptionsFor(ConnectionPurpose purpose) =>
        purpose is not (ConnectionPurpose.Data or ConnectionPurpose.Failover)
        && options is ConsumerOptions or ShareConsumerOptions
            ? options with { HasOwnThread = true }
            : options;

    private async Task<KafkaConnection> OpenAfterPauseAsync(
        int broker, ConnectionPurpose purpose, BrokerAddress address, TimeSpan pause, CancellationToken abandoned)
    {
        // The caller holds the lock: do not connect under it.
        await CallerContext.SwitchToThreadPool();
        await Task.Delay(pause, options.Time, _closing.Token).ConfigureAwait(false);
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token, abandoned);
        try
        {
            BrokerIdentity? expected =
                _areChecking && options.ChecksCluster && broker >= 0 && ClusterId is { } cluster
                    ? new BrokerIdentity(cluster, broker)
                    : null;
            KafkaConnection connection = await KafkaConnection
                .OpenAsync(address, OptionsFor(purpose), end.Token, expected).ConfigureAwait(false);
            _areChecking = connection.Versions.Pick(ApiKey.ApiVersions) >= BrokerIdentity.LowestVersion;
            _failure = null;
            return connection;
        }
        catch (OperationCanceledException) when (!_closing.IsCancellationRequested)
        {
            throw ConnectionSlot.Abandoned(address);
        }
        catch (KafkaException error)
        {
            _failure = Timeouts.Cause(_failure, error);
            if (options.ConnectionFailed is { } failed)
            {
                failed(new ConnectionFailure(address, error));
            }
            else
            {
                options.Raise(ClientEvent.ConnectionFailed(address, error));
            }

            throw;
        }
    }
}
