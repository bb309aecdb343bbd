using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>The coordinator of transactions (KIP-98, KIP-890).</summary>
/// <remarks>
/// All methods can be called from any thread and do not block; the work is done on the coordinator's mailbox. Each
/// request is answered exactly once, on that mailbox, through its <see cref="IReplyTo{TResponse}"/>. The request object
/// must not be used after the call. The caller is responsible for authorization.
/// </remarks>
public sealed class TransactionCoordinator : ICoordinatorPartitions
{
    private readonly TransactionCoordinatorOptions _options;
    private readonly ICoordinatorTopics _topics;
    private readonly CoordinatorDrivers<TransactionShard> _drivers;

    /// <summary>A coordinator on a single mailbox.</summary>
    public TransactionCoordinator(
        TransactionCoordinatorOptions options,
        ICoordinatorLog log,
        ICoordinatorTopics topics,
        ITransactionCluster cluster,
        ICoordinatorEvents events,
        TimeProvider time,
        IMailbox mailbox,
        IMailbox loader)
        : this(options, log, topics, cluster, events, time, [mailbox], loader)
    {
    }

    /// <param name="mailboxes">The partitions are spread over them; nothing on them may block.</param>
    /// <param name="loader">A blocking mailbox with one thread, for reading logs.</param>
    public TransactionCoordinator(
        TransactionCoordinatorOptions options,
        ICoordinatorLog log,
        ICoordinatorTopics topics,
        ITransactionCluster cluster,
        ICoordinatorEvents events,
        TimeProvider time,
        IReadOnlyList<IMailbox> mailboxes,
        IMailbox loader)
    {
        _options = options;
        _topics = topics;
        _drivers = new(mailboxes.Select(mailbox =>
        {
            var settings = new CoordinatorSettings<TransactionShard>(
                "__transaction_state",
                log,
                context => new TransactionShard(context, options, cluster, Counters, Submit),
                options.Codecs,
                options.CommitTimeout,
                RuntimeCounters,
                events);
            // Its shards start no jobs.
            return new CoordinatorDriver<TransactionShard>(
                new CoordinatorRuntime<TransactionShard>(settings, options.StateTopicPartitions, time.Monotonic),
                time,
                mailbox,
                loader,
                jobs: loader,
                new CoordinatorLoader<TransactionShard>(settings, options.LoadBufferBytesMax));
        }));
    }

    public CoordinatorCounters RuntimeCounters { get; } = new();

    public TransactionCounters Counters { get; } = new();

    public int PartitionCount => _options.StateTopicPartitions;

    /// <summary>The state of a loaded partition. Only from the mailbox.</summary>
    internal TransactionShard? Shard(int partition) => _drivers.Of(partition).Shard(partition);

    /// <summary>
    /// Starts serving. Before that, and after <see cref="Stop"/>, requests fail with COORDINATOR_NOT_AVAILABLE.
    /// </summary>
    public void Start() => _drivers.Start();

    /// <summary>Answers all waiting requests with NOT_COORDINATOR and unloads all partitions.</summary>
    public void Stop() => _drivers.Stop();

    /// <summary>The partition of <c>__transaction_state</c> whose leader coordinates the transactional id.</summary>
    public int PartitionFor(string transactionalId) =>
        GroupPartition.Of(transactionalId, _options.StateTopicPartitions);

    public void OnLeadershipGained(int partition, LeaderEpoch epoch) =>
        _drivers.Of(partition).OnLeadershipGained(partition, epoch);

    public void OnLeadershipLost(int partition, LeaderEpoch epoch) =>
        _drivers.Of(partition).OnLeadershipLost(partition, epoch);

    public void OnDeleted() => _drivers.OnDeleted();

    public void OnHighWatermark(int partition, LeaderEpoch epoch, Offset highWatermark) =>
        _drivers.Of(partition).OnHighWatermark(partition, epoch, highWatermark);

    /// <summary>
    /// InitProducerId, versions 0 to 6, with a transactional id. The response may wait until the previous transaction
    /// is aborted.
    /// </summary>
    public void InitProducerId(
        InitProducerIdRequest request, in RequestContext context, IReplyTo<InitProducerIdResponse> replyTo) =>
        _drivers.Submit(new InitProducerIdCall(PartitionFor(request.TransactionalId!), request, context, replyTo));

    /// <summary>AddPartitionsToTxn, versions 0 to 5.</summary>
    public void AddPartitions(
        AddPartitionsToTxnRequest request, in RequestContext context, IReplyTo<AddPartitionsToTxnResponse> replyTo)
    {
        var call = new AddPartitionsToTxnCall(
            _drivers, _options.StateTopicPartitions, request, context, _topics, replyTo);
        call.Prepare();
        call.Submit();
    }

    /// <summary>AddOffsetsToTxn, versions 0 to 4.</summary>
    /// <param name="offsets">The partition with the offsets of the group.</param>
    public void AddOffsets(
        AddOffsetsToTxnRequest request,
        TopicPartition offsets,
        in RequestContext context,
        IReplyTo<AddOffsetsToTxnResponse> replyTo) =>
        _drivers.Submit(new AddOffsetsToTxnCall(
            PartitionFor(request.TransactionalId), request, offsets, context, replyTo));

    /// <summary>EndTxn, versions 0 to 5. Answered when the decision is committed.</summary>
    public void End(EndTxnRequest request, in RequestContext context, IReplyTo<EndTxnResponse> replyTo) =>
        _drivers.Submit(new EndTxnCall(PartitionFor(request.TransactionalId), request, context, replyTo));

    /// <summary>ListTransactions, versions 0 to 2: the transactional ids that this node coordinates.</summary>
    public void List(ListTransactionsRequest request, IReplyTo<ListTransactionsResponse> replyTo) =>
        new ListTransactionsCall(_drivers, _options.StateTopicPartitions, request, replyTo).Submit();

    /// <summary>DescribeTransactions, version 0.</summary>
    public void Describe(DescribeTransactionsRequest request, IReplyTo<DescribeTransactionsResponse> replyTo) =>
        new DescribeTransactionsCall(_drivers, _options.StateTopicPartitions, request, replyTo).Submit();

    private void Submit(CoordinatorCall<TransactionShard> call) => _drivers.Submit(call);
}
