using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A transactional producer (KIP-890) that repeats its requests. An instance that was fenced, or that gave up, starts
/// again like a restarted application.
/// </summary>
/// <remarks>
/// In ZooKeeper mode it uses the older protocol, in which it adds partitions and groups to a transaction itself, and
/// keeps its epoch. There a late request can become part of the next transaction, so the session raises its epoch
/// whenever a request may still be on its way.
/// </remarks>
/// <param name="client">Finds leaders and coordinators.</param>
/// <param name="id">The transactional id.</param>
/// <param name="random">When it pauses, and when it gives up.</param>
/// <param name="findings">Errors that the client must never get.</param>
/// <param name="restart">Called when this instance has ended; everything that it had not committed is void.</param>
internal sealed class TransactionSession(
    ClusterClient client, string id, SimulatedRandom random, Findings findings, Action restart)
{
    private const int TransactionTimeoutMs = 8000;

    private static readonly ErrorCode[] EndOfInstance =
    [
        ErrorCode.InvalidProducerEpoch,
        ErrorCode.ProducerFenced,
        ErrorCode.TransactionAbortable,
        ErrorCode.InvalidTxnState,
    ];

    private readonly Dictionary<int, int> _sequences = [];
    private readonly Dictionary<int, long> _lastOffsets = [];
    private HashSet<int> _added = [];
    private bool _mayHaveLateRequests;

    public ProducerIdAndEpoch Producer { get; private set; }

    public void Begin(Action then) => Initialize(ProducerIdAndEpoch.None, then);

    /// <summary>Makes the offsets of the group with the name of this session part of the transaction.</summary>
    public void AddOffsets(Action then)
    {
        if (!client.UsesZooKeeper)
        {
            then();
            return;
        }

        AddOffsetsToTxnRequest request = new()
        {
            TransactionalId = id,
            ProducerId = Producer.ProducerId,
            ProducerEpoch = Producer.Epoch,
            GroupId = id,
        };
        AskCoordinator<AddOffsetsToTxnResponse>(
            CoordinatorType.Transaction, request, 3, () => AddOffsets(then), static response => response.ErrorCode, _ =>
                then());
    }

    /// <summary>
    /// Writes batches to partitions of the only topic of this session. The requests of all are in flight together, as
    /// far as they are not acknowledged.
    /// </summary>
    /// <param name="topic">The topic.</param>
    /// <param name="batches">The batches, those of each partition in order.</param>
    /// <param name="then">All batches are acknowledged.</param>
    public void Write(string topic, IReadOnlyList<TransactionBatch> batches, Action then)
    {
        if (client.UsesZooKeeper && _mayHaveLateRequests)
        {
            Initialize(Producer, () => Write(topic, batches, then));
            return;
        }

        Number(batches);
        _added = [.. batches.Select(static batch => batch.Partition)];
        AddPartitions(topic, batches, () => Send(topic, batches, then));
    }

    /// <summary>
    /// Writes batches without waiting for the responses, as clients do that abort a transaction without delay. None of
    /// them may become part of the next transaction.
    /// </summary>
    public void Abandon(string topic, IReadOnlyList<TransactionBatch> batches)
    {
        _mayHaveLateRequests = true;
        Number(batches);
        // In the older protocol, a batch for a partition that was not added could join the transaction before.
        foreach (TransactionBatch batch in batches
            .Where(batch => !client.UsesZooKeeper || _added.Contains(batch.Partition)))
        {
            if (client.Leader(topic, batch.Partition) is { } leader)
            {
                Send(leader, topic, batch, static () => { });
            }
        }
    }

    /// <param name="current">None to fence other instances; otherwise the request fails if this one is fenced.</param>
    private void Initialize(ProducerIdAndEpoch current, Action then)
    {
        InitProducerIdRequest request = new()
        {
            TransactionalId = id,
            TransactionTimeoutMs = TransactionTimeoutMs,
            ProducerId = current.ProducerId,
            ProducerEpoch = current.Epoch,
        };
        AskCoordinator<InitProducerIdResponse>(
            CoordinatorType.Transaction,
            request,
            5,
            () => Initialize(current, then),
            static answer => answer.ErrorCode,
            answer =>
            {
                Renew(answer.ProducerId, answer.ProducerEpoch);
                then();
            });
    }

    private void AddPartitions(string topic, IReadOnlyList<TransactionBatch> batches, Action then)
    {
        if (!client.UsesZooKeeper || batches.Count == 0)
        {
            then();
            return;
        }

        AddPartitionsToTxnRequest request = new()
        {
            V3AndBelowTransactionalId = id,
            V3AndBelowProducerId = Producer.ProducerId,
            V3AndBelowProducerEpoch = Producer.Epoch,
            V3AndBelowTopics =
                [new() { Name = topic, Partitions = [.. batches.Select(static batch => batch.Partition).Distinct()] }],
        };
        AskCoordinator<AddPartitionsToTxnResponse>(
            CoordinatorType.Transaction,
            request,
            3,
            () => AddPartitions(topic, batches, then),
            static answer => answer.ResultsByTopicV3AndBelow[0].ResultsByPartition
                .Select(static result => result.PartitionErrorCode)
                .FirstOrDefault(static error => error != (short)ErrorCode.OperationNotAttempted),
            _ => then());
    }

    private void Number(IReadOnlyList<TransactionBatch> batches)
    {
        foreach (TransactionBatch batch in batches)
        {
            batch.Sequence = _sequences.GetValueOrDefault(batch.Partition);
            _sequences[batch.Partition] = batch.Sequence + batch.Count;
        }
    }

    private void Send(string topic, IReadOnlyList<TransactionBatch> batches, Action then)
    {
        void Again() => Send(topic, batches, then);
        TransactionBatch[] open = [.. batches.Where(static batch => batch.Offset is null)];
        SimulatedClient?[] leaders = [.. open.Select(batch => client.Leader(topic, batch.Partition))];
        if (leaders.Contains(null))
        {
            client.Later(20, 50, Again);
            return;
        }

        int unanswered = open.Length;
        for (int i = 0; i < open.Length; i++)
        {
            Send(leaders[i]!, topic, open[i], () =>
            {
                if (--unanswered == 0)
                {
                    TransactionBatch? refused = Array.Find(open, batch => IsRefused(batch, open))
                        ?? Array.Find(open, static batch => batch.Offset is null);
                    if (refused is not null && IsRefused(refused, open) && MayBeForgotten(refused))
                    {
                        // Apache Kafka's producer can only abort and raise its epoch, which a new instance does.
                        client.Later(100, 3000, restart);
                        return;
                    }

                    GoOn(refused is null ? ErrorCode.None : refused.Error, Again, then);
                }
            });
        }

        if (open.Length == 0)
        {
            then();
        }
    }

    private void Send(SimulatedClient leader, string topic, TransactionBatch batch, Action then)
    {
        ProducerIdAndEpoch producer = Producer;
        ProduceRequest request = new()
        {
            TransactionalId = id,
            Acks = -1,
            TimeoutMs = 2000,
            TopicData =
            [
                new()
                {
                    Name = topic,
                    PartitionData = [new() { Index = batch.Partition, Records = batch.ToBytes(producer) }],
                },
            ],
        };
        client.Ask<ProduceResponse>(leader, request, client.ProduceVersion, answer =>
        {
            _mayHaveLateRequests |= answer is null;
            ProduceResponse.PartitionProduceResponse? result = answer?.Responses[0].PartitionResponses[0];
            batch.Error = (ErrorCode?)result?.ErrorCode;
            batch.Offset = batch.Error == ErrorCode.None ? result!.BaseOffset : null;
            batch.LogStartOffset = result?.LogStartOffset ?? -1;
            if (batch.Offset is { } offset && producer == Producer)
            {
                _lastOffsets[batch.Partition] =
                    Math.Max(_lastOffsets.GetValueOrDefault(batch.Partition), offset + batch.Count - 1);
            }

            then();
        });
    }

    /// <summary>
    /// True if the sequence is refused after all acknowledged records of this epoch were deleted. As in Apache Kafka, a
    /// broker that loads such a log may know the producer only from a marker, and then expects sequence 0.
    /// </summary>
    private bool MayBeForgotten(TransactionBatch batch) =>
        batch.Error == ErrorCode.OutOfOrderSequenceNumber
        && _lastOffsets.TryGetValue(batch.Partition, out long last)
        && last < batch.LogStartOffset;

    /// <summary>
    /// True if the batch need not be sent again. Behind a batch that was not appended, the sequence is wrong only until
    /// that is repeated.
    /// </summary>
    private static bool IsRefused(TransactionBatch batch, TransactionBatch[] all) =>
        batch.Error is { } error and not ErrorCode.None
        && !error.IsRetriable()
        && (error != ErrorCode.OutOfOrderSequenceNumber || !Array.Exists(all, earlier =>
            earlier.Partition == batch.Partition && earlier.Sequence < batch.Sequence && earlier.Offset is null));

    /// <param name="commits">False aborts.</param>
    /// <param name="mayGiveUp">
    /// True if the instance may end without knowing the result. Otherwise a restart means that nothing was committed:
    /// a repeated request for a completed commit is successful.
    /// </param>
    /// <param name="then">The transaction has ended as requested.</param>
    public void End(bool commits, bool mayGiveUp, Action then)
    {
        if (_mayHaveLateRequests && !client.IsVerified)
        {
            // A write after the marker would begin a transaction that nobody ends (KIP-890). A new instance aborts
            // with a higher epoch, which fences such a write.
            client.Later(0, 20, restart);
            return;
        }

        SendEnd(commits, mayGiveUp, then);
    }

    private void SendEnd(bool commits, bool mayGiveUp, Action then)
    {
        EndTxnRequest request = new()
        {
            TransactionalId = id,
            ProducerId = Producer.ProducerId,
            ProducerEpoch = Producer.Epoch,
            Committed = commits,
        };
        AskCoordinator<EndTxnResponse>(
            CoordinatorType.Transaction,
            request,
            (short)(client.UsesZooKeeper ? 4 : 5),
            () => SendEnd(commits, mayGiveUp, then),
            static answer => answer.ErrorCode,
            answer =>
            {
                if (!client.UsesZooKeeper)
                {
                    Renew(answer.ProducerId, answer.ProducerEpoch);
                }

                then();
            },
            mayGiveUp);
    }

    /// <param name="type">Of the transactional id, or of the group that has the same name.</param>
    /// <param name="request">The request.</param>
    /// <param name="version">Its version.</param>
    /// <param name="again">Repeats the request.</param>
    /// <param name="errorOf">Returns the error in a response.</param>
    /// <param name="then">The next step after success.</param>
    /// <param name="mayGiveUp">True if the instance may end without a response.</param>
    public void AskCoordinator<TResponse>(
        CoordinatorType type,
        IApiMessage request,
        short version,
        Action again,
        Func<TResponse, short> errorOf,
        Action<TResponse> then,
        bool mayGiveUp = true)
        where TResponse : class, IMessage<TResponse>, new()
    {
        if (client.Coordinator(type, id) is { } coordinator)
        {
            client.Ask<TResponse>(coordinator, request, version, answer =>
                GoOn(answer is null ? null : (ErrorCode)errorOf(answer), again, () => then(answer!), mayGiveUp));
        }
        else
        {
            client.Later(20, 50, again);
        }
    }

    private void Renew(long producerId, short epoch)
    {
        Producer = new ProducerIdAndEpoch(producerId, epoch);
        _sequences.Clear();
        _lastOffsets.Clear();
        _mayHaveLateRequests = false;
    }

    /// <param name="error">Null without a response.</param>
    /// <param name="again">Repeats the request.</param>
    /// <param name="then">The next step after success.</param>
    /// <param name="mayGiveUp">True if the instance may end without a response.</param>
    private void GoOn(ErrorCode? error, Action again, Action then, bool mayGiveUp = true)
    {
        _mayHaveLateRequests |= error is null;
        switch (error)
        {
            case ErrorCode.None:
                then();
                break;
            case null when mayGiveUp && random.OneIn(4):
                client.Forget();
                client.Later(100, 1000, restart);
                break;
            case null:
            case { } retriable when retriable.IsRetriable():
                client.Forget();
                client.Later(20, 100, again);
                break;
            case { } other:
                findings.Require(EndOfInstance.Contains(other), $"{id} is told {other}");
                client.Later(100, 3000, restart);
                break;
        }
    }
}
