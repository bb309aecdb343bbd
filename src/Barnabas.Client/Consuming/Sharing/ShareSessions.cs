using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// The share sessions of one member with all brokers, with at most one request per session at a time. Sends
/// acknowledgements and reports the rejected ones to the application. Guarded by <see cref="Gate"/>.
/// </summary>
/// <param name="options">The options of the consumer.</param>
/// <param name="connections">To the brokers.</param>
/// <param name="metadata">Knows the brokers.</param>
/// <param name="memberId">The id of this member.</param>
/// <param name="wake">Called when a session may be free for a fetch again.</param>
internal sealed class ShareSessions(
    ShareConsumerOptions options, BrokerConnections connections, ClusterMetadata metadata, string memberId, Action wake)
{
    private readonly SortedDictionary<int, ShareSession> _sessions = [];
    // The last in the queue of each broker.
    private readonly Dictionary<int, Task> _reservations = [];
    private readonly Dictionary<TopicIdPartition, TopicPartition> _names = [];
    private readonly Queue<AcknowledgementFailure> _failures = new();

    public Lock Gate { get; } = new();

    /// <summary>The duration of the acquisition lock, as in the last response; null before the first.</summary>
    public TimeSpan? LockDuration { get; set; }

    /// <summary>The brokers with pending acknowledgements. Call under the lock.</summary>
    public IEnumerable<int> WithPending =>
        _sessions.Where(static pair => pair.Value.HasPending).Select(static pair => pair.Key);

    /// <summary>
    /// The session with a broker; a new one if there is none or the last one was lost. Call under the lock.
    /// </summary>
    public ShareSession Get(int broker)
    {
        if (!_sessions.TryGetValue(broker, out ShareSession? session) || session.IsLost)
        {
            _sessions[broker] = session = new ShareSession(options.GroupId, memberId);
        }

        return session;
    }

    /// <summary>
    /// Records the topic name of a partition, because acknowledgements contain only the topic id. Call under the lock.
    /// </summary>
    public void SetName(TopicIdPartition source, TopicPartition partition) => _names[source] = partition;

    /// <summary>
    /// Reserves the session of a broker for one request; null while another is in flight or waits. Call under the lock.
    /// </summary>
    /// <returns>The reservation, to be completed after the response was processed.</returns>
    public TaskCompletionSource? TryReserve(int broker) =>
        _reservations.TryGetValue(broker, out Task? last) && !last.IsCompleted ? null : Enqueue(broker);

    /// <summary>Sends pending acknowledgements immediately instead of with the next fetch.</summary>
    /// <param name="isLast">True to close the sessions.</param>
    /// <param name="cancellation">Stops waiting; the requests are sent nevertheless.</param>
    /// <exception cref="KafkaException">
    /// A broker did not confirm all acknowledgements; the records may be redelivered.
    /// </exception>
    public Task AcknowledgeAsync(bool isLast, CancellationToken cancellation) =>
        AcknowledgeAsync(BrokersOf(static _ => true), isLast, static () => [], cancellation);

    /// <summary>Sends pending acknowledgements, and waits also for those that another request carries.</summary>
    /// <exception cref="KafkaException">A broker did not confirm all of them.</exception>
    public async Task CommitAsync(CancellationToken cancellation)
    {
        Dictionary<ShareSession, KafkaException?> before;
        lock (Gate)
        {
            before = _sessions.Values.Where(static session => session.HasUnconfirmed)
                .ToDictionary(static session => session, static session => session.LastFailure);
        }

        await AcknowledgeAsync(isLast: false, cancellation).ConfigureAwait(false);
        lock (Gate)
        {
            foreach ((ShareSession session, KafkaException? earlier) in before)
            {
                if (session.LastFailure is { } failure && failure != earlier)
                {
                    throw failure;
                }
            }
        }
    }

    /// <summary>Renews acquisition locks of one session, and sends its pending acknowledgements.</summary>
    /// <param name="session">The session.</param>
    /// <param name="renewed">Returns the records. Called under the lock, when the request is sent.</param>
    /// <param name="cancellation">Stops waiting; the request is sent nevertheless.</param>
    /// <exception cref="KafkaException">The broker did not confirm all of them.</exception>
    public Task RenewAsync(
        ShareSession session, Func<IEnumerable<AcquiredRecord>> renewed, CancellationToken cancellation) =>
        AcknowledgeAsync(BrokersOf(candidate => candidate == session), isLast: false, renewed, cancellation);

    /// <summary>
    /// Sends pending acknowledgements and renews acquisition locks without waiting, so that a broker that does not
    /// respond delays no other. Failures are reported to the application. Must not be called under the lock.
    /// </summary>
    /// <param name="renewed">Returns the records whose acquisition lock is renewed. Called under the lock.</param>
    public void SendInBackground(Func<IEnumerable<AcquiredRecord>> renewed)
    {
        foreach (int broker in BrokersOf(session => HasWork(session, renewed)))
        {
            _ = AcknowledgeAsync(broker, isLast: false, renewed);
        }
    }

    /// <summary>Sends pending acknowledgements, and waits for all requests so far. Does not throw.</summary>
    public Task SettleAsync()
    {
        SendInBackground(static () => []);
        lock (Gate)
        {
            return Task.WhenAll(_reservations.Values);
        }
    }

    /// <summary>
    /// Queues a failure for acknowledgements that a broker rejected. Call under the lock, and then
    /// <see cref="ReportFailures"/>.
    /// </summary>
    public KafkaException AddFailure(
        TopicIdPartition partition, IReadOnlyList<Offset> offsets, ErrorCode error, string? message)
    {
        TopicPartition name = _names.GetValueOrDefault(partition);
        KafkaException failure = new(
            error, $"{name}: {offsets.Count} record(s) were not acknowledged: {message ?? $"{error}"}");
        _failures.Enqueue(new AcknowledgementFailure(name, offsets, failure));
        return failure;
    }

    /// <summary>
    /// Ends a session and queues a failure for its unconfirmed acknowledgements. Call under the lock, and then
    /// <see cref="ReportFailures"/>.
    /// </summary>
    public void EndSession(ShareSession session, KafkaException error)
    {
        foreach ((TopicIdPartition partition, List<Offset> offsets) in session.End())
        {
            session.LastFailure = AddFailure(partition, offsets, error.ErrorCode, error.Message);
        }
    }

    /// <summary>Call after closing the connections: reports the acknowledgements that were not confirmed.</summary>
    public void EndAll(KafkaException error)
    {
        lock (Gate)
        {
            foreach (ShareSession session in _sessions.Values)
            {
                EndSession(session, error);
            }
        }

        ReportFailures();
    }

    /// <summary>Reports queued failures to the application. Must not be called under the lock.</summary>
    public void ReportFailures()
    {
        while (true)
        {
            AcknowledgementFailure failure;
            lock (Gate)
            {
                if (!_failures.TryDequeue(out failure))
                {
                    return;
                }
            }

            if (options.AcknowledgementFailed is { } failed)
            {
                failed(failure);
            }
            else
            {
                options.Raise(ClientEvent.AcknowledgementFailed(failure));
            }
        }
    }

    private static bool HasWork(ShareSession session, Func<IEnumerable<AcquiredRecord>> renewed) =>
        session.IsOpen && (session.HasPending || renewed().Any(record => record.Session == session));

    private List<int> BrokersOf(Func<ShareSession, bool> isWanted)
    {
        lock (Gate)
        {
            return [.. _sessions.Where(pair => isWanted(pair.Value)).Select(static pair => pair.Key)];
        }
    }

    private async Task AcknowledgeAsync(
        List<int> brokers, bool isLast, Func<IEnumerable<AcquiredRecord>> renewed, CancellationToken cancellation)
    {
        KafkaException?[] failures = await Task
            .WhenAll(brokers.Select(broker => AcknowledgeAsync(broker, isLast, renewed)))
            .WaitAsync(cancellation).ConfigureAwait(false);
        if (Array.Find(failures, static failure => failure is not null) is { } first)
        {
            throw first;
        }
    }

    private async Task<KafkaException?> AcknowledgeAsync(
        int broker, bool isLast, Func<IEnumerable<AcquiredRecord>> renewed)
    {
        TaskCompletionSource reservation = await ReserveAsync(broker).ConfigureAwait(false);
        ShareSession session;
        bool isNeeded;
        lock (Gate)
        {
            session = Get(broker);
            isNeeded = isLast ? session.IsOpen : HasWork(session, renewed);
        }

        try
        {
            return isNeeded ? await AcknowledgeAsync(broker, session, isLast, renewed).ConfigureAwait(false) : null;
        }
        catch (KafkaException error)
        {
            lock (Gate)
            {
                EndSession(session, error);
            }

            return error;
        }
        finally
        {
            reservation.SetResult();
            ReportFailures();
            wake();
        }
    }

    // Waits in a queue. Otherwise a poll could send one fetch after the other, and the locks would expire meanwhile.
    private async Task<TaskCompletionSource> ReserveAsync(int broker)
    {
        Task previous;
        TaskCompletionSource reservation;
        lock (Gate)
        {
            previous = _reservations.GetValueOrDefault(broker, Task.CompletedTask);
            reservation = Enqueue(broker);
        }

        await previous.ConfigureAwait(false);
        return reservation;
    }

    private TaskCompletionSource Enqueue(int broker)
    {
        TaskCompletionSource reservation = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _reservations[broker] = reservation.Task;
        return reservation;
    }

    private async Task<KafkaException?> AcknowledgeAsync(
        int broker, ShareSession session, bool isLast, Func<IEnumerable<AcquiredRecord>> renewed)
    {
        if (!metadata.Current.Brokers.TryGetValue(broker, out BrokerInfo? info))
        {
            throw new KafkaException(ErrorCode.BrokerNotAvailable, $"broker {broker} is no longer in the cluster");
        }

        KafkaConnection connection = await connections
            .GetAsync(broker, ConnectionPurpose.Data, info.Address, CancellationToken.None).ConfigureAwait(false);
        MonotonicTime sentAt = options.Time.Monotonic;
        ShareAcknowledgeRequest request;
        List<AcquiredRecord> own;
        KafkaException? unsupported = null;
        lock (Gate)
        {
            own = [.. renewed().Where(record => record.Session == session)];
            if (own.Count > 0 && connection.Versions.Pick(ApiKey.ShareAcknowledge) < 2)
            {
                unsupported = new KafkaException(
                    ErrorCode.UnsupportedVersion, $"broker {broker} does not support renewing locks (KIP-1222)");
                own.Clear();
                if (!session.HasPending)
                {
                    return unsupported;
                }
            }

            request = session.BuildAcknowledge(isLast, own);
        }

        ShareAcknowledgeResponse response =
            await connection.SendAsync<ShareAcknowledgeResponse>(request).ConfigureAwait(false);
        if (response.ErrorCode != 0)
        {
            ErrorCode error = (ErrorCode)response.ErrorCode;
            throw new KafkaException(error, response.ErrorMessage ?? $"broker {broker}: {error}");
        }

        lock (Gate)
        {
            session.OnResponse();
            if (response.AcquisitionLockTimeoutMs > 0)
            {
                LockDuration = TimeSpan.FromMilliseconds(response.AcquisitionLockTimeoutMs);
            }

            KafkaException? failure = Check(response, session, own);
            own.ForEach(record => record.LockedUntil = sentAt + LockDuration!.Value);
            return unsupported ?? failure;
        }
    }

    // Removes the records of refused partitions from those that were renewed.
    private KafkaException? Check(ShareAcknowledgeResponse response, ShareSession session, List<AcquiredRecord> renewed)
    {
        KafkaException? failure = null;
        foreach (ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse topic in response.Responses)
        {
            foreach (ShareAcknowledgeResponse.PartitionData data in topic.Partitions)
            {
                if (data.ErrorCode != 0)
                {
                    TopicIdPartition partition = new(topic.TopicId, data.PartitionIndex);
                    renewed.RemoveAll(record => record.Source == partition);
                    failure = session.LastFailure = AddFailure(
                        partition, session.SentFor(partition), (ErrorCode)data.ErrorCode, data.ErrorMessage);
                }
            }
        }

        return failure;
    }
}
