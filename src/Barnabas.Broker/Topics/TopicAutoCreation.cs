using System.Globalization;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Creates topics on demand: those in Metadata requests if <c>auto.create.topics.enable</c> is set, and internal topics
/// when they are first needed. There is at most one pending creation per name. From any reactor.
/// </summary>
internal sealed class TopicAutoCreation(
    LiveConfigs configs, IControllerChannel controller, IMailbox mailbox, IBrokerEvents events, TimeProvider time)
{
    /// <summary>
    /// The maximum number of pending creations; others are started by the client's next Metadata request.
    /// </summary>
    private const int InFlightMax = 1024;

    /// <summary>
    /// The maximum number of topics whose failed creation has been reported; then all are forgotten and reported again.
    /// </summary>
    private const int ReportedMax = 1024;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ErrorCode> _reported = new(StringComparer.Ordinal);
    private readonly HashSet<string> _inFlight = new(StringComparer.Ordinal);
    private readonly Dictionary<string, MonotonicTime> _internalNeededAt = new(StringComparer.Ordinal);

    /// <summary>True if <c>auto.create.topics.enable</c> is set.</summary>
    public bool IsEnabled => TopicCreationSettings.From(configs.Broker.Values).AutoCreate;

    /// <summary>
    /// Starts the creation of a topic. Returns the error that makes the client retry, as Apache Kafka does.
    /// </summary>
    /// <param name="cause">
    /// The request whose principal the controller is to authorize; null for that of this broker, which internal topics
    /// always have.
    /// </param>
    public ErrorCode TryCreate(string name, Request? cause = null)
    {
        ConfigValues values = configs.Broker.Values;
        TopicCreationSettings settings = TopicCreationSettings.From(values);
        if (name == InternalTopics.ConsumerOffsets)
        {
            CreateConsumerOffsets();
        }
        else if (name == InternalTopics.TransactionState)
        {
            CreateTransactionState();
        }
        else if (name == InternalTopics.ShareGroupState && !configs.Node.IsZooKeeperMode)
        {
            CreateShareGroupState();
        }
        else if (settings.AutoCreate && name != InternalTopics.ClusterMetadata && !InternalTopics.Contains(name)
            && !(name == Tiering.RemoteLogRecords.Topic && TieringKeys.Enable.In(values)))
        {
            // What this broker does not set is left to the controller, which may be a process of its own.
            CreateTopicsRequest.CreatableTopic topic = new()
            {
                Name = name,
                NumPartitions = values.IsSet(LogKeys.NumPartitions) ? settings.PartitionCountDefault : -1,
                ReplicationFactor = values.IsSet(LogKeys.DefaultReplicationFactor)
                    ? (short)settings.ReplicationFactorDefault
                    : (short)-1,
            };
            short version = ApiKeys.Get(ApiKey.CreateTopics).HighestStableVersion;
            Create(topic, cause is null ? null : new ForwardedClient(version, cause.ClientId, cause.Context));
        }

        return ErrorCode.UnknownTopicOrPartition;
    }

    /// <summary>Starts the creation of <c>__consumer_offsets</c> with the required settings.</summary>
    public void CreateConsumerOffsets()
    {
        GroupSettings groups = configs.Node.Groups;
        CreateInternal(
            InternalTopics.ConsumerOffsets,
            groups.OffsetsTopicPartitionCount,
            groups.OffsetsTopicReplicationFactor,
            ("cleanup.policy", "compact"),
            ("segment.bytes", Text(groups.OffsetsTopicSegmentBytes)),
            ("compression.type", "producer"));
    }

    /// <summary>Starts the creation of <c>__transaction_state</c> with the required settings.</summary>
    public void CreateTransactionState()
    {
        TransactionSettings transactions = configs.Node.Transactions;
        CreateInternal(
            InternalTopics.TransactionState,
            transactions.TopicPartitionCount,
            transactions.TopicReplicationFactor,
            ("cleanup.policy", "compact"),
            ("segment.bytes", Text(transactions.TopicSegmentBytes)),
            ("compression.type", "uncompressed"),
            ("min.insync.replicas", Text(transactions.TopicInSyncReplicasMin)),
            ("unclean.leader.election.enable", "false"));
    }

    /// <summary>Starts the creation of <c>__share_group_state</c>, which only its coordinator may shorten.</summary>
    public void CreateShareGroupState()
    {
        ShareCoordinatorSettings shares = ShareCoordinatorSettings.From(configs.Node.Values);
        CreateInternal(
            InternalTopics.ShareGroupState,
            shares.TopicPartitionCount,
            shares.TopicReplicationFactor,
            ("cleanup.policy", "delete"),
            ("segment.bytes", Text(shares.TopicSegmentBytes)),
            ("compression.type", "producer"),
            ("min.insync.replicas", Text(shares.TopicInSyncReplicasMin)),
            ("retention.ms", "-1"),
            ("retention.bytes", "-1"));
    }

    /// <summary>Starts the creation of a dead-letter topic of share groups (KIP-1191).</summary>
    public void CreateDeadLetterTopic(string name) => CreateInternal(
        name,
        partitions: -1,
        replicas: -1,
        (TopicKeys.DeadLetterGroupEnable.Name, "true"),
        (TopicKeys.MessageTimestampType.Name, "CreateTime"));

    /// <summary>Reports at startup if creating internal topics will fail.</summary>
    public void CheckReplicas(MetadataImage image)
    {
        CheckReplicas(
            image,
            InternalTopics.ConsumerOffsets,
            GroupKeys.OffsetsTopicReplicationFactor.Name,
            configs.Node.Groups.OffsetsTopicReplicationFactor);
        CheckReplicas(
            image,
            InternalTopics.TransactionState,
            TransactionKeys.StateLogReplicationFactor.Name,
            configs.Node.Transactions.TopicReplicationFactor);
    }

    /// <summary>Internal topics that a client has needed, and for which there are still too few brokers.</summary>
    public IEnumerable<NodeReason> Reasons(MetadataImage image)
    {
        int brokers = image.Brokers.Values.Count(static broker => !broker.Fenced);
        (string Topic, string Key, int Replicas)[] needs =
        [
            (InternalTopics.ConsumerOffsets,
                GroupKeys.OffsetsTopicReplicationFactor.Name,
                configs.Node.Groups.OffsetsTopicReplicationFactor),
            (InternalTopics.TransactionState,
                TransactionKeys.StateLogReplicationFactor.Name,
                configs.Node.Transactions.TopicReplicationFactor),
            (InternalTopics.ShareGroupState,
                "share.coordinator.state.topic.replication.factor",
                ShareCoordinatorSettings.From(configs.Node.Values).TopicReplicationFactor),
        ];
        lock (_lock)
        {
            return
            [
                .. needs.Where(need => need.Replicas > brokers && _reported.ContainsKey(need.Topic)
                        && !image.Topics.TryGet(need.Topic, out _))
                    .Select(need => new NodeReason(
                        ReasonCodes.InternalTopicMissing,
                        $"{need.Key} is {Text(need.Replicas)}, and the number of running brokers is {Text(brokers)}")
                    {
                        OtherTopic = need.Topic,
                        AgeMs = (long)(time.Monotonic - _internalNeededAt[need.Topic]).TotalMilliseconds,
                    }),
            ];
        }
    }

    private static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);

    private void CheckReplicas(MetadataImage image, string topic, string key, int replicas)
    {
        if (replicas > image.Brokers.Count && !image.Topics.TryGet(topic, out _))
        {
            events.InternalTopicOutOfReach(topic, key, replicas, image.Brokers.Count);
        }
    }

    private void CreateInternal(
        string name, int partitions, short replicas, params ReadOnlySpan<(string Key, string Value)> configurations)
    {
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = name,
            NumPartitions = partitions,
            ReplicationFactor = replicas,
        };
        foreach ((string key, string value) in configurations)
        {
            topic.Configs.Add(new CreateTopicsRequest.CreatableTopicConfig { Name = key, Value = value });
        }

        Create(topic);
    }

    private void Create(CreateTopicsRequest.CreatableTopic topic, ForwardedClient? client = null)
    {
        lock (_lock)
        {
            if (topic.Name is InternalTopics.ConsumerOffsets or InternalTopics.TransactionState
                or InternalTopics.ShareGroupState)
            {
                _internalNeededAt[topic.Name] = time.Monotonic;
            }

            if (_inFlight.Count >= InFlightMax || !_inFlight.Add(topic.Name))
            {
                return;
            }
        }

        CreateTopicsRequest request = new() { TimeoutMs = (int)configs.Node.Network.RequestTimeout.TotalMilliseconds };
        request.Topics.Add(topic);
        CreateTopicsCommand command = new(request);
        controller.Submit(command, new Completion(this, command, topic.Name), mailbox, client);
    }

    private void OnDone(CreateTopicsCommand command, string name)
    {
        CreateTopicsResponse.CreatableTopicResult? result = command.Response.Topics.FirstOrDefault();
        ErrorCode error = (ErrorCode)(result?.ErrorCode ?? 0);
        bool shouldReport;
        lock (_lock)
        {
            _inFlight.Remove(name);
            shouldReport = ShouldReport(name, error);
        }

        if (shouldReport)
        {
            events.TopicCreationFailed(name, error, result!.ErrorMessage);
        }
    }

    private bool ShouldReport(string name, ErrorCode error)
    {
        // If it exists because a client created it in the meantime, that is fine.
        if (error is ErrorCode.None or ErrorCode.TopicAlreadyExists)
        {
            _reported.Remove(name);
            return false;
        }

        if (_reported.TryGetValue(name, out ErrorCode reported) && reported == error)
        {
            return false;
        }

        if (_reported.Count >= ReportedMax)
        {
            _reported.Clear();
        }

        _reported[name] = error;
        return true;
    }

    private sealed class Completion(TopicAutoCreation owner, CreateTopicsCommand command, string name) : WorkItem
    {
        public override void Run() => owner.OnDone(command, name);
    }
}
