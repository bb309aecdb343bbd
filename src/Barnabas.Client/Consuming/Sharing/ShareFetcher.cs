using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Client;

/// <summary>
/// Fetches records of a share group, with at most one request per broker at a time. Guarded by the lock of the share
/// sessions.
/// </summary>
/// <param name="options">The options of the consumer.</param>
/// <param name="connections">To the brokers.</param>
/// <param name="metadata">Knows the leaders.</param>
/// <param name="sessions">The share sessions.</param>
/// <param name="unacknowledged">The records that polls have returned and that are not acknowledged yet.</param>
/// <param name="wake">Called after each fetch.</param>
internal sealed class ShareFetcher(
    ShareConsumerOptions options,
    BrokerConnections connections,
    ClusterMetadata metadata,
    ShareSessions sessions,
    IEnumerable<AcquiredRecord> unacknowledged,
    Action wake)
{
    /// <summary>
    /// The limit for a range of acquired offsets, far above what a broker grants; a larger one is treated as corrupt.
    /// </summary>
    private const long AcquiredMax = 1_000_000;

    /// <summary>How long a broker may wait for records while other work waits for its response.</summary>
    private const int ShortWaitMs = 50;

    /// <summary>How long a host leaves a partition alone after an error that does not pass by itself.</summary>
    private static readonly TimeSpan RefusalPause = TimeSpan.FromSeconds(5);

    private readonly ConsumerOptions _decoding = options.ForDecoding();
    private readonly Dictionary<int, MonotonicTime> _notBefore = [];
    // The same for single partitions, which then do not delay the others of their broker.
    private readonly Dictionary<TopicIdPartition, MonotonicTime> _refusedUntil = [];
    private Queue<AcquiredRecord> _buffered = new();
    // When the last refusal reported to the host counts as over, because it has not recurred.
    private MonotonicTime _refusalEndsAt;

    /// <summary>An error for a poll to throw once the buffered records have been returned; null for none.</summary>
    public KafkaException? Failure { get; set; }

    /// <summary>
    /// Null if a damaged batch or a refused partition is a <see cref="Failure"/>. Otherwise they raise events, and
    /// refusals are reported to this object.
    /// </summary>
    public HandlerControl? Host { get; set; }

    /// <summary>Null while all brokers are asked at once.</summary>
    public ShareSlowStart? SlowStart { get; set; }

    /// <summary>Makes the next fetches short, because a suspect among their records waits for all of them.</summary>
    public bool ExpectsSuspects { get; set; }

    /// <summary>Acquired records that no poll has returned yet.</summary>
    public IReadOnlyCollection<AcquiredRecord> Buffered => _buffered;

    /// <summary>
    /// Removes and returns up to <paramref name="max"/> fetched records whose acquisition lock has not expired.
    /// </summary>
    public List<AcquiredRecord> Take(int max)
    {
        List<AcquiredRecord> taken = [];
        while (taken.Count < max && _buffered.TryDequeue(out AcquiredRecord? record))
        {
            if (record.IsLocked(options.Time.Monotonic))
            {
                taken.Add(record);
            }
        }

        return taken;
    }

    /// <summary>Makes these records the first that <see cref="Take"/> returns.</summary>
    public void PutBack(IEnumerable<AcquiredRecord> records) => _buffered = new(records.Concat(_buffered));

    /// <summary>Sends a fetch to each leader of the assigned partitions that has no request in flight.</summary>
    /// <param name="assignment">The partitions assigned to this member.</param>
    /// <param name="recordsMax">The number of records to request from each broker.</param>
    /// <param name="mode">Whether <paramref name="recordsMax"/> is a strict limit.</param>
    public void SendFetches(IReadOnlyList<TopicIdPartition> assignment, int recordsMax, ShareAcquireMode mode)
    {
        ClusterSnapshot cluster = metadata.Current;
        bool leaderMissing;
        lock (sessions.Gate)
        {
            if (_buffered.Count > 0)
            {
                // They have arrived since the poll looked, and it returns them next.
                return;
            }

            if (Host is { Refusal: not null } && _refusalEndsAt <= options.Time.Monotonic)
            {
                Host.Refusal = null;
            }

            SortedDictionary<int, List<TopicIdPartition>> byLeader = LeadersOf(
                assignment.Where(partition =>
                    _refusedUntil.GetValueOrDefault(partition) <= options.Time.Monotonic),
                cluster,
                out leaderMissing);
            // Also include brokers that no longer lead an assigned partition but have pending acknowledgements.
            foreach (int broker in sessions.WithPending.Where(cluster.Brokers.ContainsKey))
            {
                byLeader.TryAdd(broker, []);
            }

            if (SlowStart?.IsOver(assignment.Count, options.Time.Monotonic) == true)
            {
                SlowStart = null;
            }

            Send(byLeader, cluster, SlowStart is null ? recordsMax : 1, mode);
        }

        if (leaderMissing)
        {
            metadata.Request();
        }
    }

    private static SortedDictionary<int, List<TopicIdPartition>> LeadersOf(
        IEnumerable<TopicIdPartition> assignment, ClusterSnapshot cluster, out bool leaderMissing)
    {
        leaderMissing = false;
        Dictionary<Uuid, TopicInfo> topics = [];
        foreach (TopicInfo topic in cluster.Topics.Values)
        {
            topics[topic.Id] = topic;
        }

        SortedDictionary<int, List<TopicIdPartition>> byLeader = [];
        foreach (TopicIdPartition partition in assignment)
        {
            int leader = topics.TryGetValue(partition.TopicId, out TopicInfo? topic)
                && (uint)partition.Partition < (uint)topic.PartitionArray.Length
                ? topic.PartitionArray[partition.Partition].Leader
                : -1;
            if (!cluster.Brokers.ContainsKey(leader))
            {
                leaderMissing = true;
                continue;
            }

            if (!byLeader.TryGetValue(leader, out List<TopicIdPartition>? list))
            {
                byLeader.Add(leader, list = []);
            }

            list.Add(partition);
        }

        return byLeader;
    }

    private void Send(
        SortedDictionary<int, List<TopicIdPartition>> byLeader,
        ClusterSnapshot cluster,
        int recordsMax,
        ShareAcquireMode mode)
    {
        MonotonicTime now = options.Time.Monotonic;
        bool isShort = SlowStart is not null || ExpectsSuspects;
        ExpectsSuspects = false;
        foreach (int broker in SlowStart?.InTurn(byLeader.Keys, now) ?? byLeader.Keys)
        {
            if (_notBefore.GetValueOrDefault(broker) <= now && sessions.TryReserve(broker) is { } reservation)
            {
                ShareSession session = sessions.Get(broker);
                ShareFetchRequest request = session.Fetch(byLeader[broker], options, recordsMax, mode);
                request.MaxWaitMs = Math.Min(request.MaxWaitMs, isShort ? ShortWaitMs : WaitLimitMs(session));
                _ = FetchAsync(cluster.Brokers[broker], session, request, reservation);
                if (SlowStart is not null)
                {
                    SlowStart.OnSent(broker, reservation.Task, now);
                    return;
                }
            }
        }
    }

    // Renewals and acknowledgements wait for the fetch in flight, and must reach the broker before the locks expire.
    private int WaitLimitMs(ShareSession session) =>
        sessions.LockDuration is { } duration && unacknowledged.Any(record => record.Session == session)
            ? (int)(duration / 4).TotalMilliseconds
            : int.MaxValue;

    private async Task FetchAsync(
        BrokerInfo broker, ShareSession session, ShareFetchRequest request, TaskCompletionSource reservation)
    {
        // Continue on another thread, outside of the caller's lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        ResponseMemory memory = new();
        try
        {
            KafkaConnection connection = await connections
                .GetAsync(broker.Id, ConnectionPurpose.Data, broker.Address, CancellationToken.None)
                .ConfigureAwait(false);
            ShareFetchResponse response = await connection
                .SendAsync<ShareFetchResponse>(
                    request, timeout: options.RequestTimeout + options.FetchWaitMax, memory: memory)
                .ConfigureAwait(false);
            if (response.ErrorCode != 0)
            {
                ErrorCode error = (ErrorCode)response.ErrorCode;
                throw new KafkaException(error, response.ErrorMessage ?? $"broker {broker.Id}: {error}");
            }

            lock (sessions.Gate)
            {
                session.OnResponse();
                Accept(response, session, memory);
            }
        }
        catch (KafkaException error)
        {
            BackOff(broker.Id, session, error);
        }

        memory.Release();
        reservation.SetResult();
        sessions.ReportFailures();
        wake();
    }

    private void BackOff(int broker, ShareSession session, KafkaException error)
    {
        lock (sessions.Gate)
        {
            sessions.EndSession(session, error);
            _notBefore[broker] = options.Time.Monotonic + options.RetryBackoff;
            Failure = error.IsRetriable ? Failure : error;
        }

        metadata.Request();
    }

    private void Accept(ShareFetchResponse response, ShareSession session, ResponseMemory memory)
    {
        sessions.LockDuration = TimeSpan.FromMilliseconds(response.AcquisitionLockTimeoutMs);
        foreach (ShareFetchResponse.ShareFetchableTopicResponse topic in response.Responses)
        {
            string? name = metadata.Current.Topics.Values.FirstOrDefault(known => known.Id == topic.TopicId)?.Name;
            foreach (ShareFetchResponse.PartitionData data in topic.Partitions)
            {
                TopicIdPartition source = new(topic.TopicId, data.PartitionIndex);
                if (data.AcknowledgeErrorCode != 0)
                {
                    session.LastFailure = sessions.AddFailure(
                        source,
                        session.SentFor(source),
                        (ErrorCode)data.AcknowledgeErrorCode,
                        data.AcknowledgeErrorMessage);
                }

                if (name is null || data.ErrorCode != 0)
                {
                    OnRefused(source, $"{name ?? $"{topic.TopicId}"}-{data.PartitionIndex}", (ErrorCode)data.ErrorCode);
                }
                else if (data.AcquiredRecords.Count > 0)
                {
                    TopicPartition partition = new(name, data.PartitionIndex);
                    sessions.SetName(source, partition);
                    Accept(data, partition, source, session, memory);
                }
            }
        }
    }

    private void OnRefused(TopicIdPartition source, string name, ErrorCode error)
    {
        _refusedUntil[source] = options.Time.Monotonic + options.RetryBackoff;
        metadata.Request();
        if (error == ErrorCode.None || (error.IsRetriable() && error != ErrorCode.CorruptMessage))
        {
            return;
        }

        KafkaException refusal = new(error, $"fetching {name}: {error}");
        if (Host is null)
        {
            Failure = refusal;
            return;
        }

        // A restart of the handling would stop all other partitions, too.
        _refusedUntil[source] = options.Time.Monotonic + RefusalPause;
        _refusalEndsAt = _refusedUntil[source] + RefusalPause;
        Host.Refusal = refusal;
        options.Raise(ClientEvent.PartitionRefused(refusal));
    }

    // The batches contain records that were not acquired, and the acquired ranges contain offsets without a record.
    private void Accept(
        ShareFetchResponse.PartitionData data,
        TopicPartition partition,
        TopicIdPartition source,
        ShareSession session,
        ResponseMemory memory)
    {
        FetchedPartition fetched = new(
            _decoding,
            partition,
            data.Records ?? default,
            aborted: null,
            new RecordScratch(),
            memory,
            new RecordMemory(isReused: false),
            fetchOffset: 0);
        ShareBatches batches = new(fetched);
        fetched.Release();
        if (batches.Failure is { } failure)
        {
            OnUnreadable(source, partition, failure);
        }

        List<ConsumeResult> records = batches.Records;
        MonotonicTime until = options.Time.Monotonic + sessions.LockDuration!.Value;
        int next = 0;
        ILookup<long, AcquiredRecord> earlier = unacknowledged.Concat(_buffered)
            .Where(record => record.Session == session && record.Source == source)
            .ToLookup(static record => record.Offset);
        foreach (ShareFetchResponse.AcquiredRecords acquired in data.AcquiredRecords)
        {
            if (acquired.LastOffset - acquired.FirstOffset is < 0 or >= AcquiredMax)
            {
                throw new KafkaException(
                    ErrorCode.CorruptMessage,
                    $"{partition}: invalid range of acquired records, {acquired.FirstOffset} to {acquired.LastOffset}");
            }

            for (long offset = acquired.FirstOffset; offset <= acquired.LastOffset; offset++)
            {
                while (next < records.Count && records[next].Offset.Value < offset)
                {
                    next++;
                }

                if (next < records.Count && records[next].Offset.Value == offset)
                {
                    Buffer(
                        new AcquiredRecord(records[next], acquired.DeliveryCount, source, session)
                        {
                            LockedUntil = until,
                        },
                        earlier[offset]);
                }
                else if (batches.IsGap(offset))
                {
                    session.AddGap(source, offset);
                }
                else
                {
                    // The record was acquired, but its batch is unreadable or the response ended within it.
                    session.Acknowledge(source, offset, batches.AcknowledgementOf(offset, acquired.DeliveryCount));
                }
            }
        }
    }

    private void OnUnreadable(TopicIdPartition source, TopicPartition partition, KafkaException error)
    {
        if (error.ErrorCode != ErrorCode.CorruptMessage)
        {
            // A missing codec or a low limit affects further batches, whose deliveries must not be used up at once.
            _refusedUntil[source] = options.Time.Monotonic + options.RetryBackoff;
            Failure = error;
        }
        else if (Host is not null)
        {
            options.Raise(ClientEvent.BatchDamaged(partition, error));
        }
        else
        {
            Failure = error;
        }
    }

    // Acknowledgements name only offsets. From now on the broker applies those of this offset to the new record.
    private void Buffer(AcquiredRecord record, IEnumerable<AcquiredRecord> earlier)
    {
        foreach (AcquiredRecord old in earlier)
        {
            old.IsReplaced |= !record.IsDeliveryOf(old.Record);
        }

        if (record.Session.DropPending(record.Source, record.Offset))
        {
            record.Session.LastFailure = sessions.AddFailure(
                record.Source, [record.Record.Offset], ErrorCode.InvalidRecordState, "the offset was delivered again");
        }

        SlowStart?.OnAcquired(record);
        _buffered.Enqueue(record);
    }
}
