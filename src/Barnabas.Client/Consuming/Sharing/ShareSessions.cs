using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// The share sessions of one member with all brokers, with at most one request per session at a time. Sends
/// acknowledgements and reports the rejected ones to the application. Guarded by <see cref="Gate"/>.
/// </summary>
internal sealed class ShareSessions(
    ShareConsumerOptions options, BrokerConnections connections, ClusterMetadata metadata, string memberId)
{
    private readonly SortedDictionary<int, ShareSession> _sessions = [];
    private readonly Dictionary<int, Task> _reservations = [];
    private readonly Dictionary<TopicIdPartition, TopicPartition> _names = [];
    private readonly Queue<AcknowledgementFailure> _failures = new();

    public Lock Gate { get; } = new();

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
    /// Reserves the session of a broker for one request; null while another is in flight. Call under the lock.
    /// </summary>
    /// <returns>The reservation, to be completed after the response was processed.</returns>
    public TaskCompletionSource? TryReserve(int broker)
    {
        if (_reservations.TryGetValue(broker, out Task? running) && !running.IsCompleted)
        {
            return null;
        }

        TaskCompletionSource reservation = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _reservations[broker] = reservation.Task;
        return reservation;
    }

    /// <summary>Sends pending acknowledgements immediately instead of with the next fetch.</summary>
    /// <param name="isLast">True to close the sessions.</param>
    /// <param name="renewed">Returns the records whose acquisition lock is renewed. Called under the lock.</param>
    /// <param name="cancellation">Stops waiting; the requests are sent nevertheless.</param>
    /// <exception cref="KafkaException">
    /// A broker did not confirm all acknowledgements; the records may be redelivered.
    /// </exception>
    public async Task AcknowledgeAsync(
        bool isLast, Func<IEnumerable<AcquiredRecord>> renewed, CancellationToken cancellation)
    {
        List<int> brokers;
        lock (Gate)
        {
            brokers = [.. _sessions.Keys];
        }

        KafkaException?[] failures = await Task
            .WhenAll(brokers.Select(broker => AcknowledgeAsync(broker, isLast, renewed)))
            .WaitAsync(cancellation).ConfigureAwait(false);
        if (Array.Find(failures, static failure => failure is not null) is { } first)
        {
            throw first;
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
            AddFailure(partition, offsets, error.ErrorCode, error.Message);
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

    private async Task<KafkaException?> AcknowledgeAsync(
        int broker, bool isLast, Func<IEnumerable<AcquiredRecord>> renewed)
    {
        TaskCompletionSource reservation = await ReserveAsync(broker).ConfigureAwait(false);
        ShareSession session;
        bool isNeeded;
        lock (Gate)
        {
            session = Get(broker);
            isNeeded = session.IsOpen
                && (isLast || session.HasPending || renewed().Any(record => record.Session == session));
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
        }
    }

    private async Task<TaskCompletionSource> ReserveAsync(int broker)
    {
        while (true)
        {
            Task running;
            lock (Gate)
            {
                if (TryReserve(broker) is { } reservation)
                {
                    return reservation;
                }

                running = _reservations[broker];
            }

            await running.ConfigureAwait(false);
        }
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
        ShareAcknowledgeRequest request;
        lock (Gate)
        {
            List<AcquiredRecord> own = [.. renewed().Where(record => record.Session == session)];
            if (own.Count > 0 && connection.Versions.Pick(ApiKey.ShareAcknowledge) < 2)
            {
                return new KafkaException(
                    ErrorCode.UnsupportedVersion, $"broker {broker} does not support renewing locks (KIP-1222)");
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
            return Check(response, session);
        }
    }

    private KafkaException? Check(ShareAcknowledgeResponse response, ShareSession session)
    {
        KafkaException? failure = null;
        foreach (ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse topic in response.Responses)
        {
            foreach (ShareAcknowledgeResponse.PartitionData data in topic.Partitions)
            {
                if (data.ErrorCode != 0)
                {
                    TopicIdPartition partition = new(topic.TopicId, data.PartitionIndex);
                    failure = AddFailure(
                        partition, session.SentFor(partition), (ErrorCode)data.ErrorCode, data.ErrorMessage);
                }
            }
        }

        return failure;
    }
}
