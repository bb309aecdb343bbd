using System.Text;

using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Produce (0): appends one batch to each partition, in place, on the thread that received it, unless its compressed
/// records expand too far for that. Version 7 allows zstd (KIP-110), version 8 reports invalid records individually
/// (KIP-467), version 10 names the new leader (KIP-951), version 13 names topics by id (KIP-516).
/// </summary>
internal sealed class ProduceHandler(
    ClusterView cluster,
    LocalTopics topics,
    LogAppender appender,
    TransactionVerifier transactions,
    SchemaGate schemas,
    TopicIdSyncs topicIds,
    TrafficCounters traffic) : RequestHandler
{
    private const short FirstWithTopicIds = 13;

    /// <summary>Appending more takes a reactor longer than a few milliseconds.</summary>
    private const int BytesOfTurnMax = 4 << 20;

    /// <summary>The batches of a request that could not be appended at once.</summary>
    private enum Remainder
    {
        None,

        /// <summary>Some would take too long on a reactor: see <see cref="PostponedProduce"/>.</summary>
        Postponed,

        /// <summary>The transaction coordinator must confirm a partition first. Others may be postponed, too.</summary>
        AwaitsCoordinator,
    }

    public override ApiKey Api => ApiKey.Produce;

    public override AccessRule Access => ProduceAccess.Rule;

    public SchemaGate Schemas => schemas;

    public TopicIdSyncs TopicIds => topicIds;

    public override bool Handle(Request request, Span<byte> frame, int bodyStart)
    {
        // A larger request is not even parsed on the reactor.
        if (frame.Length <= BytesOfTurnMax)
        {
            if (!ProduceRequestReader.TryOpen(frame, bodyStart, request.Version, out ProduceRequestReader reader))
            {
                return false;
            }

            if (reader.PartitionTotal <= PartitionsOfTurnMax)
            {
                Produce(request, frame, reader, detached: null);
                return true;
            }
        }

        ProduceOnBulkMailbox(request, frame.Length, bodyStart);
        return true;
    }

    /// <summary>Appends the batches that need not wait. The job finishes once the others are appended too.</summary>
    /// <param name="detached">The buffer of the frame if it is not that of the connection.</param>
    private void Produce(Request request, Span<byte> frame, ProduceRequestReader reader, DetachedFrame? detached)
    {
        ProduceJobPool jobs = request.Scratch<ProduceJobPool>();
        ProduceJob job = jobs.Rent();
        job.Open(request, traffic);
        job.Acks = reader.Acks;
        job.TimeoutMs = reader.TimeoutMs;
        Collect(request, job, ref reader);
        ProducerIdAndEpoch? transaction = FindTransaction(job.Items, frame);
        if (job.Items.Length > 1)
        {
            job.KeepLastOfEach(request.Scratch<NamedPartitions>());
        }

        // The records decide whether this is a transaction, not the id in the request, which a client can leave out.
        ErrorCode denial = transaction is not null && !ProduceAccess.MayTransact(request, in reader)
            ? ErrorCode.TransactionalIdAuthorizationFailed
            : ErrorCode.None;
        switch (AppendAll(request, jobs, job, frame, transaction, denial))
        {
            case Remainder.None:
                job.Finish();
                break;
            case Remainder.Postponed:
                Postpone(request, job, frame.Length, detached);
                break;
            case Remainder.AwaitsCoordinator:
                Verify(request, job, frame, reader.TransactionalId, transaction!.Value);
                break;
        }
    }

    /// <param name="denial">An error for all partitions, or None.</param>
    private Remainder AppendAll(
        Request request,
        ProduceJobPool jobs,
        ProduceJob job,
        Span<byte> frame,
        ProducerIdAndEpoch? transaction,
        ErrorCode denial)
    {
        ExpansionBudget budget = jobs.BudgetOf(request.Connection, request.Mailbox.Now);
        IBlockingCaller? caller = request.IsLong ? null : request.Connection.Caller;
        Remainder remainder = Remainder.None;
        foreach (ref ProduceItem item in job.Items)
        {
            MonotonicTime now = request.Mailbox.Now;
            NoteAbsence(request.Connection, item.Partition, now);
            Span<byte> records = frame.Slice(item.RecordsOffset, item.RecordsLength);
            ErrorCode error = denial == ErrorCode.None && transaction is { } producer
                ? BeginTransaction(ref item, producer, request, records, caller)
                : denial;
            if (item.AwaitsCoordinator)
            {
                remainder = Remainder.AwaitsCoordinator;
                continue;
            }

            AppendPartition(ref item, job.Acks, request.Version, records, error, now, budget, caller);
            if (item.IsPostponed && remainder == Remainder.None)
            {
                remainder = Remainder.Postponed;
            }
        }

        return remainder;
    }

    private void Verify(
        Request request,
        ProduceJob job,
        ReadOnlySpan<byte> frame,
        ReadOnlySpan<byte> transactionalId,
        ProducerIdAndEpoch producer)
    {
        VerifiedProduce waiting = new(this, job, request);
        waiting.Keep(frame);
        if (waiting.Partitions.Count == 0)
        {
            // It only waits for earlier requests of the connection.
            waiting.Reply(null);
            return;
        }

        transactions.Verify(
            Encoding.UTF8.GetString(transactionalId),
            producer,
            request.Version >= ProduceErrors.FirstVersionAddingPartitions,
            waiting.Partitions,
            waiting);
    }

    private void ProduceOnBulkMailbox(Request request, int frameBytes, int bodyStart)
    {
        if (!DetachedFrame.TryTake(request.Connection, frameBytes, out DetachedFrame? frame))
        {
            return;
        }

        request.HandleBulk(() =>
        {
            try
            {
                Span<byte> bytes = frame.Bytes.Span;
                if (!ProduceRequestReader.TryOpen(bytes, bodyStart, request.Version, out ProduceRequestReader reader))
                {
                    return false;
                }

                Produce(request, bytes, reader, frame);
                return true;
            }
            finally
            {
                if (!frame.IsTaken)
                {
                    frame.Return();
                }
            }
        });
    }

    private void Postpone(Request request, ProduceJob job, int frameBytes, DetachedFrame? frame)
    {
        if (frame is null && !DetachedFrame.TryTake(request.Connection, frameBytes, out frame))
        {
            job.Cancel();
            return;
        }

        frame.IsTaken = true;
        request.StopsReading = true;
        new PostponedProduce(this, job, request, frame.Bytes, frame.Return).Begin();
    }

    /// <summary>Appends the records of one partition, or records the error.</summary>
    /// <param name="refusal">An error that was found before.</param>
    /// <param name="budget">Given on a reactor. An item that would take long there is only postponed.</param>
    /// <param name="caller">Lets the reactor go on with other work if the append blocks.</param>
    public void AppendPartition(
        ref ProduceItem item,
        short acks,
        short version,
        Span<byte> records,
        ErrorCode refusal,
        MonotonicTime now,
        ExpansionBudget? budget = null,
        IBlockingCaller? caller = null)
    {
        item.AwaitsTopicId = budget is not null
            && refusal == ErrorCode.None
            && item.Partition is { IsOnline: true, Leadership.IsLocal: true }
            && topicIds.MustWait(item.Partition.Log);
        if (item.AwaitsTopicId)
        {
            item.IsPostponed = true;
            return;
        }

        if (refusal != ErrorCode.None)
        {
            item.Result = AppendResult.Refused(refusal, null);
        }
        else if (acks is < -1 or > 1 && item.Absence != ErrorCode.TopicAuthorizationFailed)
        {
            item.Result = AppendResult.Refused(ErrorCode.InvalidRequiredAcks, $"acks must be -1, 0 or 1, not {acks}.");
        }
        else
        {
            item.Result = ValidateAndAppend(ref item, version, acks, records, now, budget, caller);
        }

        item.IsPostponed = (budget?.TakeRefusal() ?? false) || item.SchemaCheck is { IsDone: false };
        if (item.IsPostponed)
        {
            return;
        }

        if (item.Result.Error != ErrorCode.None && item.Partition is { } partition)
        {
            // The append may have waited for the disk.
            now = caller?.Reactor.Now ?? now;
            if (RefusedAppends.IsTransient(item.Result.Error))
            {
                partition.FirstBatches.OnRefusal(now);
            }

            ErrorCode error = partition.RefusedAppends.Explain(item.Result.Error, now);
            error = error == ErrorCode.OutOfOrderSequenceNumber ? partition.RefuseAsLeader(error, now) : error;
            if (error != item.Result.Error)
            {
                item.Result = AppendResult.Refused(error, item.Result.Message);
            }
        }

        traffic.OnProduced(in item, records);
    }

    private void Collect(Request request, ProduceJob job, ref ProduceRequestReader reader)
    {
        short version = request.Version;
        int topicNumber = 0;
        while (reader.MoveNextTopic())
        {
            bool known = version >= FirstWithTopicIds
                ? topics.TryFind(reader.TopicId, out LocalTopic? topic)
                : topics.TryFind(reader.TopicName, out topic);
            // One copy of the name for all its partitions: a long name with many partitions would use a lot of memory.
            ReadOnlyMemory<byte> name = known ? topic!.NameUtf8 : reader.TopicName.ToArray();
            AbsentPartitions absent = new(cluster, version >= FirstWithTopicIds ? reader.TopicId : null, name);
            ErrorCode denial = request.Authorizer is null
                ? ErrorCode.None
                : ProduceAccess.ErrorOfTopic(
                    request, name.Span, known || version < FirstWithTopicIds ? null : reader.TopicId);
            while (reader.MoveNextPartition())
            {
                ref ProduceItem item = ref job.Add();
                item.Topic = topicNumber;
                item.TopicId = reader.TopicId;
                item.NameUtf8 = name;
                item.Index = reader.PartitionIndex;
                item.Partition = denial == ErrorCode.None ? topic?.Find(reader.PartitionIndex) : null;
                if (item.Partition is null)
                {
                    item.Absence =
                        denial == ErrorCode.None ? absent.ErrorOf(reader.PartitionIndex, out item.Elsewhere) : denial;
                }

                item.RecordsOffset = reader.RecordsOffset;
                item.RecordsLength = reader.RecordsLength;
            }

            topicNumber++;
        }
    }

    /// <summary>The producer of the first transactional batch; null if there is none.</summary>
    private static ProducerIdAndEpoch? FindTransaction(ReadOnlySpan<ProduceItem> items, ReadOnlySpan<byte> frame)
    {
        foreach (ref readonly ProduceItem item in items)
        {
            ReadOnlySpan<byte> records = frame.Slice(item.RecordsOffset, item.RecordsLength);
            if (IsTransactional(records))
            {
                return new RecordBatch(records).Producer;
            }
        }

        return null;
    }

    private static bool IsTransactional(ReadOnlySpan<byte> records) =>
        RecordBatch.Probe(records, out _) == BatchFrame.Whole && new RecordBatch(records).IsTransactional;

    /// <summary>
    /// Checks whether the transaction coordinator must confirm this partition before the records are appended. While
    /// earlier records of the connection wait for that, later ones wait behind them.
    /// </summary>
    private ErrorCode BeginTransaction(
        ref ProduceItem item,
        ProducerIdAndEpoch producer,
        Request request,
        ReadOnlySpan<byte> records,
        IBlockingCaller? caller)
    {
        if (item.Partition is not { } partition || !IsTransactional(records))
        {
            return ErrorCode.None;
        }

        RecordBatch batch = new(records);
        if (producer.IsNone || batch.Producer != producer)
        {
            // A request comes from one producer, which has one transaction.
            return ErrorCode.InvalidProducerIdMapping;
        }

        bool addsPartition = request.Version >= ProduceErrors.FirstVersionAddingPartitions;
        ErrorCode error;
        using (new BlockingCall(caller))
        {
            error = transactions.Begin(partition, producer, batch.BaseSequence, addsPartition, out item.Claim);
        }

        item.AwaitsCoordinator = error == ErrorCode.None
            && (item.Claim.Verification > 0 || ProducerConnection.Find(request.Connection) is { Queue.IsEmpty: false });
        return error;
    }

    private AppendResult ValidateAndAppend(
        ref ProduceItem item,
        short version,
        short acks,
        Span<byte> records,
        MonotonicTime now,
        ExpansionBudget? budget,
        IBlockingCaller? caller)
    {
        if (item.Partition is not { } partition)
        {
            return AppendResult.Refused(item.Absence, null);
        }

        ErrorCode error = ProduceRecords.Check(records, version, out string? message);
        if (error != ErrorCode.None)
        {
            return AppendResult.Refused(error, message);
        }

        if (InternalTopics.Contains(partition.Id.Topic))
        {
            return AppendResult.Refused(
                ErrorCode.InvalidTopicException, $"Clients cannot write to the internal topic {partition.Id.Topic}.");
        }

        RecordInspector? inspector = null;
        if (partition.SchemaRules is { } rules)
        {
            AppendResult? refusal =
                schemas.Admit(partition, rules, records, budget is not null, ref item.SchemaCheck, out inspector);
            if (refusal is not null || item.SchemaCheck is { IsDone: false })
            {
                return refusal.GetValueOrDefault();
            }
        }

        error = CheckOrder(partition, new RecordBatch(records), now, caller);
        bool needsMinInSync = acks == -1;
        AppendResult result = error != ErrorCode.None
            ? AppendResult.Refused(error, null)
            : appender.AppendFromClient(
                partition, records, needsMinInSync, item.Claim, budget, inspector, caller, out item.AwaitsFlush);
        return partition.IsRetired ? AppendResult.Refused(ErrorCode.UnknownTopicOrPartition, null) : result;
    }

    /// <summary>A partition cannot remember a refusal from before it existed, so the connection does.</summary>
    private static void NoteAbsence(Connection connection, Partition? partition, MonotonicTime now)
    {
        if (partition is null)
        {
            ProducerConnection.Of(connection).FollowsRefusalUntil = now + FirstBatches.ChecksFor;
        }
        else if (ProducerConnection.Find(connection) is { } known && now < known.FollowsRefusalUntil)
        {
            partition.FirstBatches.OnRefusal(now);
            partition.RefusedAppends.OnUnseenRefusal();
        }
    }

    /// <summary>See <see cref="FirstBatches"/>. A transaction is aborted if one of its batches fails.</summary>
    private static ErrorCode CheckOrder(
        Partition partition, RecordBatch batch, MonotonicTime now, IBlockingCaller? caller)
    {
        if (!batch.HasProducerId || batch.IsTransactional || batch.BaseSequence <= 0)
        {
            return ErrorCode.None;
        }

        // The leadership is read first, because a new leader publishes it last.
        ErrorCode error = partition.CheckServing(LeaderEpoch.None);
        bool mayOvertake = error == ErrorCode.None
            && partition.FirstBatches.IsChecking(now)
            && !KnowsProducer(partition.Log, batch.Producer.ProducerId, caller)
            && !partition.FirstBatches.MayBegin(batch.Producer, batch.BaseSequence, caller?.Reactor.Now ?? now);
        return mayOvertake ? ErrorCode.NotLeaderOrFollower : error;
    }

    private static bool KnowsProducer(PartitionLog log, long producerId, IBlockingCaller? caller)
    {
        using (new BlockingCall(caller))
        {
            return log.KnowsProducer(producerId);
        }
    }
}
