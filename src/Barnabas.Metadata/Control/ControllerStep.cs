using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>One step of the controller: the state before it, and the records so far.</summary>
public sealed class ControllerStep
{
    private readonly List<MessageAndVersion> _records = [];
    private int _unbounded;

    // Elections ask for the same few keys for each of thousands of partitions.
    private Dictionary<string, string?>? _topicDefaults;

    internal ControllerStep(
        MetadataImage image,
        long nextOffset,
        MonotonicTime now,
        ControllerOptions options,
        IConfigValidation configs,
        IQuorumMembership quorum,
        IEntropy entropy,
        BrokerSessions sessions)
    {
        Image = image;
        NextOffset = nextOffset;
        Now = now;
        Options = options;
        Configs = configs;
        Quorum = quorum;
        Entropy = entropy;
        Sessions = sessions;
    }

    /// <summary>To be appended in this order, in one batch if <see cref="IsAtomic"/>; may be empty.</summary>
    public IReadOnlyList<MessageAndVersion> Records => _records;

    /// <summary>True if all records are NoOp records (KIP-835).</summary>
    public bool IsNoOp => _records.TrueForAll(static record => record.Message is NoOpRecord);

    /// <summary>False if a crash that leaves only a prefix of the records does no harm.</summary>
    public bool IsAtomic { get; internal set; } = true;

    /// <summary>
    /// The quorum must write its voters into the log after the records, with this level of <c>kraft.version</c>; null
    /// if not.
    /// </summary>
    public short? KRaftVersion { get; internal set; }

    /// <summary>The broker that the records fence, and why; null if they fence none. Not in the log.</summary>
    public BrokerFencing? Fencing { get; internal set; }

    /// <summary>An upper bound for the size of the records in the log.</summary>
    public int LogBytes { get; private set; }

    /// <summary>
    /// An unexpected exception while the command was processed; null if there was none. The command has failed with
    /// UNKNOWN_SERVER_ERROR, and there are no records.
    /// </summary>
    public Exception? Fault { get; internal set; }

    /// <summary>The state before the step, including all earlier steps, committed or not.</summary>
    internal MetadataImage Image { get; }

    /// <summary>The offset of the first record.</summary>
    internal long NextOffset { get; }

    internal MonotonicTime Now { get; }

    internal ControllerOptions Options { get; }

    internal IConfigValidation Configs { get; }

    internal IQuorumMembership Quorum { get; }

    internal IEntropy Entropy { get; }

    internal BrokerSessions Sessions { get; }

    internal IMutationQuota? MutationQuota { get; set; }

    internal int RecordCount => _records.Count;

    internal MetadataVersion Version =>
        Image.Version ?? throw new ControllerException(ErrorCode.NotController, "The cluster is not bootstrapped yet.");

    /// <summary>Throws THROTTLING_QUOTA_EXCEEDED if the client has to wait before it changes more partitions.</summary>
    internal void ChargeMutations(int partitions)
    {
        if (MutationQuota is { } quota && !quota.TryCharge(partitions))
        {
            throw new ControllerException(
                ErrorCode.ThrottlingQuotaExceeded, "The throttling quota has been exceeded.");
        }
    }

    internal void Add(IRecordMessage message, short version) => Add(new MessageAndVersion(message, version));

    internal void Add(MessageAndVersion record)
    {
        if (_records.Count - _unbounded >= Options.RecordsPerRequestMax)
        {
            throw new ControllerException(
                ErrorCode.PolicyViolation,
                "Unable to perform excessively large batch operation. The limit is "
                + $"{Options.RecordsPerRequestMax} metadata records in a request; each partition needs one.");
        }

        _records.Add(record);
    }

    /// <summary>
    /// For changes that follow from the start or end of a broker: one record for each of its partitions. They do not
    /// count towards the limit of a request; otherwise a broker with more partitions could never return.
    /// </summary>
    internal void AddUnbounded(MessageAndVersion record)
    {
        _records.Add(record);
        _unbounded++;
    }

    /// <summary>Drops all records, because the command has failed or was a dry run.</summary>
    internal void TakeBack()
    {
        TruncateTo(0);
        KRaftVersion = null;
        Fencing = null;
    }

    /// <summary>Drops the records of a failed item of a command.</summary>
    internal void TruncateTo(int count)
    {
        _records.RemoveRange(count, _records.Count - count);
        _unbounded = Math.Min(_unbounded, count);
    }

    /// <summary>
    /// Throws if the records cannot be written: each must be encodable, and those of an atomic step must fit into one
    /// batch.
    /// </summary>
    internal void RequireAppendable()
    {
        // The maximum lengths of length, attributes, deltas, key and header count of a record.
        const int RecordOverhead = 32;
        const int BatchOverhead = 64;
        long total = 0;
        long largest = 0;
        foreach (MessageAndVersion record in _records)
        {
            int size = RecordOverhead + MetadataRecordCodec.Measure(record);
            total += size;
            largest = Math.Max(largest, size);
        }

        long batch = BatchOverhead + (IsAtomic ? total : largest);
        if (batch > Options.BatchBytesMax)
        {
            throw new ControllerException(
                ErrorCode.RecordListTooLarge,
                $"The total record(s) size of {batch} exceeds the maximum allowed batch size of "
                + $"{Options.BatchBytesMax}");
        }

        LogBytes = (int)Math.Min(total, int.MaxValue);
    }

    /// <summary>
    /// The effective value of a topic's configuration: from the topic, this broker, all brokers, the file, or the
    /// default.
    /// </summary>
    internal string? EffectiveTopicConfig(string topic, string key)
    {
        if (Image.ConfigsOf(ConfigResource.Topic(topic)).TryGetValue(key, out string? value)
            || (_topicDefaults ??= []).TryGetValue(key, out value))
        {
            return value;
        }

        var node = new ConfigResource(ConfigResourceType.Broker, Options.NodeId.ToString());
        return _topicDefaults[key] =
            Image.ConfigsOf(node).TryGetValue(key, out value)
            || Image.ConfigsOf(ConfigResource.AllBrokers).TryGetValue(key, out value)
                ? value
                : Configs.StaticValue(ConfigResourceType.Topic, key);
    }

    /// <summary>Throws STALE_BROKER_EPOCH unless the broker is registered with this epoch.</summary>
    internal BrokerRegistration RequireBroker(int id, long epoch)
    {
        if (!Image.Brokers.TryGetValue(new BrokerId(id), out BrokerRegistration? broker))
        {
            throw new ControllerException(
                ErrorCode.StaleBrokerEpoch,
                $"No broker registration found for broker id {id}");
        }

        return broker.Epoch == epoch
            ? broker
            : throw new ControllerException(
                ErrorCode.StaleBrokerEpoch,
                $"Expected broker epoch {broker.Epoch}, but got broker epoch {epoch}");
    }
}
