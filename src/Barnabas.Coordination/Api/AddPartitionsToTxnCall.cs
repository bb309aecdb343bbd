using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// AddPartitionsToTxn: one transaction from a client up to version 3; from version 4 several from brokers, which can
/// also just verify that partitions were added (KIP-890).
/// </summary>
internal sealed class AddPartitionsToTxnCall(
    CoordinatorDrivers<TransactionShard> drivers,
    int partitions,
    AddPartitionsToTxnRequest request,
    RequestContext context,
    ICoordinatorTopics topics,
    IReplyTo<AddPartitionsToTxnResponse> receiver)
    : GatheringCall<TransactionShard, AddPartitionsToTxnResponse>(drivers, receiver, new AddPartitionsToTxnResponse())
{
    private const short FirstVersionWithProducerFenced = 2;
    private const short FirstVersionOfBrokers = 4;

    private readonly List<AddPart> _parts = new(capacity: 1);

    /// <summary>With transaction version 2, brokers send this request instead of clients.</summary>
    private short TransactionVersion => context.ApiVersion >= FirstVersionOfBrokers
        ? TransactionMetadata.FirstVersionRaisingEpoch
        : (short)0;

    private short ApiVersion => context.ApiVersion;

    private ICoordinatorTopics Topics => topics;

    /// <summary>
    /// Finds the partitions, on the caller's thread: a request may name a million, and the coordinator serves others.
    /// </summary>
    public void Prepare()
    {
        if (context.ApiVersion < FirstVersionOfBrokers)
        {
            request.Transactions =
            [
                new AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction
                {
                    TransactionalId = request.V3AndBelowTransactionalId,
                    ProducerId = request.V3AndBelowProducerId,
                    ProducerEpoch = request.V3AndBelowProducerEpoch,
                    Topics = request.V3AndBelowTopics,
                },
            ];
        }

        foreach (AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction transaction in request.Transactions)
        {
            var result = new AddPartitionsToTxnResponse.AddPartitionsToTxnResult
            {
                TransactionalId = transaction.TransactionalId,
            };
            Response.ResultsByTransaction.Add(result);
            var part = new AddPart(
                this, GroupPartition.Of(transaction.TransactionalId, partitions), transaction, result);
            if (!part.TryRefuseUnknown())
            {
                _parts.Add(part);
            }
        }
    }

    protected override IEnumerable<CoordinatorCall<TransactionShard>> Parts() => _parts;

    protected override void Finish()
    {
        if (context.ApiVersion < FirstVersionOfBrokers)
        {
            Response.ResultsByTopicV3AndBelow = Response.ResultsByTransaction[0].TopicResults;
            Response.ResultsByTransaction = [];
        }
    }

    private sealed class AddPart : Part
    {
        /// <summary>Added within the time of a simple part.</summary>
        private const int PartitionsOfWeight = 4;

        private readonly AddPartitionsToTxnCall _whole;
        private readonly AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction _transaction;
        private readonly AddPartitionsToTxnResponse.AddPartitionsToTxnResult _result;
        private readonly List<TopicPartition> _partitions = new(capacity: 1);
        private readonly ErrorCode[] _errors;

        public AddPart(
            AddPartitionsToTxnCall whole,
            int partition,
            AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction transaction,
            AddPartitionsToTxnResponse.AddPartitionsToTxnResult result)
            : base(whole, partition)
        {
            _whole = whole;
            _transaction = transaction;
            _result = result;
            _errors = FindPartitions();
            Weight = Math.Max(1, _partitions.Count / PartitionsOfWeight);
        }

        /// <summary>
        /// If one partition does not exist, none is added. Every broker knows whether they exist, even if it does not
        /// coordinate the transaction.
        /// </summary>
        public bool TryRefuseUnknown()
        {
            if (!_errors.Contains(ErrorCode.UnknownTopicOrPartition))
            {
                return false;
            }

            Fill(ErrorCode.None);
            return true;
        }

        public override ErrorCode Check() =>
            _transaction.TransactionalId.Length == 0 ? ErrorCode.InvalidRequest : ErrorCode.None;

        protected override CoordinatorResult ExecutePart(TransactionShard shard, CoordinatorTime now, long committed)
        {
            var producer = new ProducerIdAndEpoch(_transaction.ProducerId, _transaction.ProducerEpoch);
            if (_transaction.VerifyOnly)
            {
                shard.Members.Verify(_transaction.TransactionalId, producer, _partitions, _errors);
                return CoordinatorResult.After(this);
            }

            TransactionStep step = shard.Members.Add(
                _transaction.TransactionalId, producer, _partitions, _whole.TransactionVersion, now);
            if (step.Error == ErrorCode.ConcurrentTransactions
                && shard.Completions.TryWait(_transaction.TransactionalId, this, now))
            {
                return CoordinatorResult.Nothing;
            }

            Array.Fill(_errors, step.Error);
            return shard.Write(step.Next, this, now);
        }

        protected override void Fill(ErrorCode error)
        {
            for (int i = 0; i < _partitions.Count; i++)
            {
                string topic = _partitions[i].Topic;
                if (_result.TopicResults.Count == 0 || _result.TopicResults[^1].Name != topic)
                {
                    _result.TopicResults.Add(new() { Name = topic });
                }

                _result.TopicResults[^1].ResultsByPartition.Add(new()
                {
                    PartitionIndex = _partitions[i].Partition,
                    PartitionErrorCode = (short)ForVersion(error == ErrorCode.None ? _errors[i] : error),
                });
            }
        }

        /// <summary>Adds each partition once, and returns whether they exist.</summary>
        private ErrorCode[] FindPartitions()
        {
            var errors = new List<ErrorCode>();
            HashSet<TopicIdPartition>? known = _transaction.Topics is [{ Partitions.Count: 1 }] ? null : [];
            foreach (AddPartitionsToTxnRequest.AddPartitionsToTxnTopic topic in _transaction.Topics)
            {
                bool isKnownTopic = _whole.Topics.TryGetId(topic.Name, out Uuid id);
                foreach (int index in topic.Partitions)
                {
                    bool exists = isKnownTopic && _whole.Topics.HasPartition(id, index);
                    if (!exists || known is null || known.Add(new TopicIdPartition(id, index)))
                    {
                        _partitions.Add(new TopicPartition(topic.Name, index));
                        errors.Add(exists ? ErrorCode.OperationNotAttempted : ErrorCode.UnknownTopicOrPartition);
                    }
                }
            }

            return [.. errors];
        }

        private ErrorCode ForVersion(ErrorCode error) =>
            error == ErrorCode.ProducerFenced && _whole.ApiVersion < FirstVersionWithProducerFenced
                ? ErrorCode.InvalidProducerEpoch
                : error;
    }
}
