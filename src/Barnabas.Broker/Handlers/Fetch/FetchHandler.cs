using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// Fetch (1): sends records from the files of the logs. Sessions exist since version 7 (KIP-227), leader epochs since
/// version 9 (KIP-320), topic ids since version 13 (KIP-516). The fetch offset of a follower tells the leader how far
/// it has replicated (with its broker epoch since version 15, KIP-903). Since version 11 consumers can read from
/// followers; <c>replica.selector.class</c> decides to which one they are sent (KIP-392).
/// </summary>
internal sealed class FetchHandler(
    ClusterView cluster,
    LocalTopics topics,
    FetchSessionCache sessions,
    FetchLimits limits,
    IsrChanges changes,
    BrokerStandings brokers,
    TransferQuota quota,
    IMailbox coldReads,
    TrafficCounters traffic) : RequestHandler
{
    private const short FirstWithRack = 11;
    private const short FirstWithTopicIds = 13;
    private const sbyte ReadCommitted = 1;

    /// <summary>Enough for a thousand partitions with long names. A larger request runs on the bulk mailbox.</summary>
    private const int BytesOfTurnMax = 128 * 1024;

    /// <summary>While a bulk request waits, its connection is not read from, and may have ended unnoticed.</summary>
    private const int BulkWaitMsMax = 30_000;

    /// <summary>
    /// A follower joins the in-sync replicas with its first fetch after its broker was unfenced, so until then its
    /// fetches wait only this long. Large ones cost more, so they wait 1 ms longer per
    /// <c>PartitionsPerFencedWaitMs</c>.
    /// </summary>
    private const int FencedWaitMs = 20;
    private const int PartitionsPerFencedWaitMs = 100;

    private readonly SessionItems _sessionItems = new(cluster, topics);

    public override ApiKey Api => ApiKey.Fetch;

    public override AccessRule Access => FetchAccess.Rule;

    public override bool Handle(Request request, Span<byte> frame, int bodyStart)
    {
        if (frame.Length > BytesOfTurnMax && !request.IsLong)
        {
            HandleInBulk(request, frame.Length, bodyStart);
            return true;
        }

        if (!FetchRequestReader.TryOpen(frame, bodyStart, request.Version, out FetchRequestReader reader))
        {
            return false;
        }

        request.IsFromFollower = reader.ReplicaId >= 0;
        ErrorCode error = FindSession(request, in reader, out FetchSession? session);
        if (reader.PartitionTotal + CountToRead(request, in reader, session) <= PartitionsOfTurnMax || request.IsLong)
        {
            Serve(request, ref reader, session, error);
        }
        else
        {
            ServeInBulk(request, frame.Length, bodyStart, session, error);
        }

        return true;
    }

    private static int CountToRead(Request request, scoped in FetchRequestReader reader, FetchSession? session)
    {
        if (session is null)
        {
            return 0;
        }

        lock (session.Sync)
        {
            return session.CountToRead(ReaderOf(request, in reader));
        }
    }

    private static SessionReader ReaderOf(Request request, scoped in FetchRequestReader reader)
    {
        BrokerId? follower = FollowerOf(request, in reader);
        FetchIsolation isolation = follower is not null ? FetchIsolation.LogEnd
            : reader.IsolationLevel == ReadCommitted ? FetchIsolation.Committed
            : FetchIsolation.HighWatermark;
        return new(isolation, follower, reader.ReplicaEpoch, request.Context, request.Authorizer?.Acls);
    }

    private static BrokerId? FollowerOf(Request request, scoped in FetchRequestReader reader) =>
        reader.ReplicaId >= 0 && FetchAccess.MayFollow(request) ? new BrokerId(reader.ReplicaId) : null;

    private void ServeInBulk(Request request, int frameBytes, int bodyStart, FetchSession? session, ErrorCode error) =>
        HandleDetached(request, frameBytes, isBulk: true, frame =>
        {
            Invariant.That(
                FetchRequestReader.TryOpen(frame, bodyStart, request.Version, out FetchRequestReader reader));
            Serve(request, ref reader, session, error);
            return true;
        });

    /// <summary>Finds the session that an incremental request continues; null for others, or after an error.</summary>
    private ErrorCode FindSession(Request request, scoped in FetchRequestReader reader, out FetchSession? session)
    {
        session = null;
        if (reader.SessionEpoch is FetchSession.FinalEpoch or FetchSession.InitialEpoch)
        {
            return ErrorCode.None;
        }

        ErrorCode error = sessions.TryContinue(
            reader.SessionId,
            reader.SessionEpoch,
            usesTopicIds: request.Version >= FirstWithTopicIds,
            request.Mailbox.Now,
            out FetchSession? found);
        session = error == ErrorCode.None ? found : null;
        return error;
    }

    /// <param name="session">The session that the request continues; null if it continues none.</param>
    private void Serve(Request request, ref FetchRequestReader reader, FetchSession? session, ErrorCode error)
    {
        FetchJob job = request.Scratch<FetchJobPool>().Rent();
        job.Open(request, traffic);
        job.ColdReads = coldReads;
        job.MaxWaitMs = request.IsLong ? Math.Min(reader.MaxWaitMs, BulkWaitMsMax) : reader.MaxWaitMs;
        job.MaxBytes = Math.Min(Math.Max(0, reader.MaxBytes), limits.BytesMax);
        if (request.Connection.Quotas is { IsEmpty: false } quotas && reader.ReplicaId < 0)
        {
            long quotaBytes = quotas.LargestAmount(QuotaKind.Fetch, request.Context.Principal.Name, request.ClientId);
            job.MaxBytes = (int)Math.Min(job.MaxBytes, quotaBytes);
        }

        // A larger min.bytes could never be reached.
        job.MinBytes = Math.Min(reader.MinBytes, job.MaxBytes);
        SessionReader fetcher = ReaderOf(request, in reader);
        job.Reader = CreateReader(request, in reader, fetcher);
        if (session is not null)
        {
            error = ContinueSession(request, job, session, ref reader, fetcher);
        }
        else if (error == ErrorCode.None)
        {
            BeginFullFetch(request, job, ref reader, fetcher);
        }

        if (error != ErrorCode.None)
        {
            job.Fail(error);
            return;
        }

        if (fetcher.Follower is { } follower && !brokers.MayBeInSync(follower, fetcher.BrokerEpoch))
        {
            job.MaxWaitMs = Math.Min(job.MaxWaitMs, FencedWaitMs + (job.Count / PartitionsPerFencedWaitMs));
        }

        job.Start();
    }

    /// <summary>Followers and consumers differ in how far they can read, and from which replicas.</summary>
    private FetchReader CreateReader(
        Request request, scoped in FetchRequestReader reader, scoped in SessionReader fetcher)
    {
        if (fetcher.Follower is { } follower)
        {
            return new FetchReader
            {
                Isolation = fetcher.Isolation,
                Follower = new FetchingFollower(follower, fetcher.BrokerEpoch, changes, quota),
            };
        }

        return new FetchReader
        {
            Isolation = fetcher.Isolation,
            MayReadFromFollower = request.Version >= FirstWithRack,
            IsDebugging = reader.ReplicaId == ReplicaPeers.DebuggingConsumer,
            NearReplicas = limits.PrefersSameRack && !reader.RackId.IsEmpty
                ? new ReadReplicas(brokers.Image, System.Text.Encoding.UTF8.GetString(reader.RackId))
                : null,
        };
    }

    private void BeginFullFetch(
        Request request, FetchJob job, ref FetchRequestReader reader, scoped in SessionReader fetcher)
    {
        if (reader.SessionId != 0)
        {
            sessions.Remove(reader.SessionId);
        }

        Collect(request, job, ref reader);
        if (reader.SessionEpoch == FetchSession.InitialEpoch && job.Count > 0)
        {
            BeginSession(request, job, fetcher);
        }
    }

    private void Collect(Request request, FetchJob job, ref FetchRequestReader reader)
    {
        while (reader.MoveNextTopic())
        {
            LocalTopic? topic = Resolve(request.Version, in reader);
            // One copy of the name for all its partitions: a long name with many partitions would use a lot of memory.
            FetchKey key = KeyOf(request.Version, in reader, topic);
            ReadOnlyMemory<byte> name = topic is not null ? topic.NameUtf8 : reader.TopicName.ToArray();
            AbsentPartitions absent = new(cluster, request.Version >= FirstWithTopicIds ? key.TopicId : null, name);
            while (reader.MoveNextPartition())
            {
                FetchPartitionRequest requested = reader.Partition;
                ref FetchItem item = ref job.Add();
                item.Key = key with { Partition = requested.Index };
                item.NameUtf8 = name;
                item.FetchOffset = new Offset(requested.FetchOffset);
                item.MaxBytes = requested.MaxBytes;
                item.CurrentLeaderEpoch = Epoch(requested.CurrentLeaderEpoch);
                item.LastFetchedEpoch = Epoch(requested.LastFetchedEpoch);
                item.FollowerLogStart = new Offset(requested.LogStartOffset);
                item.SetPartition(topic, ref absent);
            }
        }

        // Authorize first: only existing partitions are deduplicated, which would reveal that they exist.
        job.Authorize();
        if (job.Count > 1)
        {
            job.KeepLastOfEach(request.Scratch<NamedPartitions>());
        }
    }

    /// <summary>In a fetch any negative epoch means none.</summary>
    private static LeaderEpoch Epoch(int number) => number < 0 ? LeaderEpoch.None : new LeaderEpoch(number);

    private void BeginSession(Request request, FetchJob job, in SessionReader fetcher)
    {
        FetchSession? session = sessions.TryCreate(
            job.Count,
            privileged: job.Reader.Follower is not null,
            usesTopicIds: request.Version >= FirstWithTopicIds,
            request.Mailbox.Now);
        if (session is null)
        {
            return;
        }

        lock (session.Sync)
        {
            session.Begin(fetcher);
            foreach (ref FetchItem item in job.Items)
            {
                item.Remembered = session.GetOrAdd(item.Key);
                item.Remembered.UpdateRequest(
                    item.FetchOffset,
                    item.MaxBytes,
                    item.CurrentLeaderEpoch,
                    item.LastFetchedEpoch,
                    item.FollowerLogStart);
                item.Remembered.Partition = item.Partition;
            }
        }

        job.Session = session;
        job.SessionEpoch = session.Epoch;
    }

    private ErrorCode ContinueSession(
        Request request,
        FetchJob job,
        FetchSession session,
        ref FetchRequestReader reader,
        scoped in SessionReader fetcher)
    {
        lock (session.Sync)
        {
            session.Begin(fetcher);
            UpdateSession(request, session, ref reader);
            if (session.Count > FetchRequestReader.PartitionsMax)
            {
                // The client starts a new session with a full fetch.
                sessions.Remove(session.Id);
                return ErrorCode.FetchSessionIdNotFound;
            }

            session.TakeWoken();
            _sessionItems.Add(job, session, session.First);
            job.HasSleeping = job.Count < session.Count;
            if (session.Count == 0)
            {
                // A session without partitions ends here. Session id 0 in the response says so.
                sessions.Remove(session.Id);
                return ErrorCode.None;
            }
        }

        job.Session = session;
        job.SessionEpoch = session.Epoch;
        job.IsIncremental = true;
        job.SessionItems = _sessionItems;
        return ErrorCode.None;
    }

    private void UpdateSession(Request request, FetchSession session, ref FetchRequestReader reader)
    {
        while (reader.MoveNextTopic())
        {
            FetchKey key = KeyOf(request.Version, in reader, Resolve(request.Version, in reader));
            while (reader.MoveNextPartition())
            {
                FetchPartitionRequest requested = reader.Partition;
                session.GetOrAdd(key with { Partition = requested.Index }).UpdateRequest(
                    new Offset(requested.FetchOffset),
                    requested.MaxBytes,
                    Epoch(requested.CurrentLeaderEpoch),
                    Epoch(requested.LastFetchedEpoch),
                    new Offset(requested.LogStartOffset));
            }
        }

        while (reader.MoveNextForgottenTopic())
        {
            while (reader.MoveNextForgottenPartition())
            {
                session.Forget(request.Version >= FirstWithTopicIds
                    ? new FetchKey(reader.ForgottenTopicId, string.Empty, reader.ForgottenPartition)
                    : new FetchKey(
                        Uuid.Zero,
                        System.Text.Encoding.UTF8.GetString(reader.ForgottenTopicName),
                        reader.ForgottenPartition));
            }
        }
    }

    private LocalTopic? Resolve(short version, scoped in FetchRequestReader reader)
    {
        LocalTopic? topic;
        bool known = version >= FirstWithTopicIds
            ? topics.TryFind(reader.TopicId, out topic)
            : topics.TryFind(reader.TopicName, out topic);
        return known ? topic : null;
    }

    /// <summary>The key of a topic's partition 0.</summary>
    private static FetchKey KeyOf(short version, scoped in FetchRequestReader reader, LocalTopic? topic) =>
        version >= FirstWithTopicIds
            ? new FetchKey(reader.TopicId, string.Empty, 0)
            : new FetchKey(Uuid.Zero, topic?.Name ?? System.Text.Encoding.UTF8.GetString(reader.TopicName), 0);
}
