using System.Diagnostics.CodeAnalysis;
using System.Xml;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Options of a <see cref="KafkaConsumer"/> and a <see cref="KafkaConsumer{TKey, TValue}"/>. The defaults are Kafka's.
/// </summary>
public sealed record ConsumerOptions : ClientOptions
{
    private const string AssignorsKey = "partition.assignment.strategy";
    private const string SessionKey = "session.timeout.ms";
    private const string HeartbeatKey = "heartbeat.interval.ms";

    private readonly int? _fetchBytesMax;

    // An option that was set and has no effect with the protocol "consumer"; null if there is none.
    private string? ClassicOnly { get; init; }

    /// <summary>
    /// <c>group.id</c>; null for a consumer that assigns its partitions itself and commits no offsets.
    /// </summary>
    public string? GroupId { get; init; }

    /// <summary>
    /// <c>group.instance.id</c> (KIP-345): a static member keeps its partitions across a restart. Null for a dynamic
    /// member.
    /// </summary>
    public string? GroupInstanceId { get; init; }

    /// <summary><c>group.protocol</c>, default classic: the rebalance protocol of the group.</summary>
    public GroupProtocol GroupProtocol { get; init; } = GroupProtocol.Classic;

    /// <summary>What the member of a streams group (KIP-1071) sends and receives; null for other groups.</summary>
    internal StreamsMember? StreamsMember { get; init; }

    /// <summary>
    /// <c>group.remote.assignor</c>: the assignor on the coordinator, <c>uniform</c>, <c>range</c> or another that the
    /// brokers support; null lets the coordinator choose. Only for <see cref="GroupProtocol.Consumer"/>.
    /// </summary>
    public string? RemoteAssignor { get; init; }

    /// <summary>
    /// <c>client.rack</c>: the rack of this consumer. Brokers with a rack-aware replica selector let it fetch from a
    /// follower in the same rack (KIP-392), and groups assign it partitions that have one there (KIP-881). Null for
    /// none.
    /// </summary>
    public string? Rack { get; init; }

    /// <summary>
    /// <c>partition.assignment.strategy</c>, in order of preference; default range, then cooperative-sticky. All
    /// members of a group must support a common assignor. Only for <see cref="GroupProtocol.Classic"/>.
    /// </summary>
    public IReadOnlyList<IGroupAssignor> Assignors
    {
        get;
        init => (field, ClassicOnly) = (value, ClassicOnly ?? AssignorsKey);
    }
    = [new RangeAssignor(), new CooperativeStickyAssignor()];

    /// <summary>True for the cooperative protocol, which requires that all assignors are cooperative.</summary>
    internal bool IsCooperative => Assignors.All(static assignor => assignor.IsCooperative);

    /// <summary>
    /// <c>auto.offset.reset</c>, default latest: where to start without a committed offset or after it is out of range.
    /// </summary>
    public AutoOffsetReset AutoOffsetReset { get; init; } = AutoOffsetReset.Latest;

    /// <summary>The former name of <see cref="AutoOffsetReset"/>.</summary>
    [Obsolete("Use AutoOffsetReset.")]
    public OffsetReset OffsetReset
    {
        get => (OffsetReset)AutoOffsetReset;
        init => AutoOffsetReset = (AutoOffsetReset)value;
    }

    /// <summary>
    /// The maximum record age for <see cref="AutoOffsetReset.ByDuration"/>; in properties,
    /// <c>auto.offset.reset=by_duration:PT24H</c>. Must not be negative.
    /// </summary>
    public TimeSpan AutoOffsetResetAge { get; init; }

    /// <summary>
    /// Returns the reset policy of a topic, instead of <see cref="AutoOffsetReset"/>; null if all have the same.
    /// </summary>
    internal Func<string, AutoOffsetReset>? AutoOffsetResetOf { get; init; }

    /// <summary>
    /// <c>enable.auto.commit</c>, default true: polls periodically commit the offsets of the records that earlier polls
    /// returned.
    /// </summary>
    public bool EnableAutoCommit { get; init; } = true;

    /// <summary>
    /// <c>enable.auto.offset.store</c> of librdkafka, default true: records count as processed when the next poll
    /// begins. False: those count that the application passes to
    /// <see cref="KafkaConsumerBase.StoreOffset"/>; nothing else is committed automatically.
    /// </summary>
    public bool EnableAutoOffsetStore { get; init; } = true;

    /// <summary><c>auto.commit.interval.ms</c>, default 5 s: the minimum time between two automatic commits.</summary>
    public TimeSpan AutoCommitInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// <c>session.timeout.ms</c>, default 45 s: how long the coordinator waits for a heartbeat before it removes the
    /// member. Only for <see cref="GroupProtocol.Classic"/>; otherwise the brokers decide.
    /// </summary>
    public TimeSpan SessionTimeout
    {
        get;
        init => (field, ClassicOnly) = (value, ClassicOnly ?? SessionKey);
    }
    = TimeSpan.FromSeconds(45);

    /// <summary>
    /// <c>heartbeat.interval.ms</c>, default 3 s. Must be less than <see cref="SessionTimeout"/>; at most a third is
    /// recommended. Only for <see cref="GroupProtocol.Classic"/>; otherwise the brokers decide.
    /// </summary>
    public TimeSpan HeartbeatInterval
    {
        get;
        init => (field, ClassicOnly) = (value, ClassicOnly ?? HeartbeatKey);
    }
    = TimeSpan.FromSeconds(3);

    /// <summary>
    /// <c>max.poll.interval.ms</c>, default 5 min: the maximum time between two polls. A member that exceeds it leaves
    /// the group, and its partitions are reassigned. Also the rebalance timeout: how long a rebalance waits for this
    /// member.
    /// </summary>
    public TimeSpan PollIntervalMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// <c>max.poll.records</c>, default 500: the maximum number of records that a poll returns, at least 1.
    /// </summary>
    public int PollRecordsMax { get; init; } = 500;

    /// <summary>
    /// <c>fetch.min.bytes</c>, default 1: the broker delays its response until this many bytes are available, at most
    /// for <see cref="FetchWaitMax"/>.
    /// </summary>
    public int FetchBytesMin { get; init; } = 1;

    /// <summary>
    /// <c>fetch.max.bytes</c>, default 50 MiB: the maximum size of a response. The first batch is returned even if it
    /// is larger.
    /// </summary>
    public int FetchBytesMax
    {
        get => _fetchBytesMax ?? FetchBytesDefault;
        init => _fetchBytesMax = value;
    }

    /// <summary>
    /// <c>max.partition.fetch.bytes</c>, default 1 MiB: the maximum size per partition in a response. The first batch
    /// is returned even if it is larger.
    /// </summary>
    public int PartitionFetchBytesMax { get; init; } = 1024 * 1024;

    /// <summary>
    /// <c>fetch.max.wait.ms</c>, default 500 ms: how long the broker waits for <see cref="FetchBytesMin"/>.
    /// </summary>
    public TimeSpan FetchWaitMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// <c>isolation.level</c>, default read_uncommitted: whether records of open and aborted transactions are returned.
    /// </summary>
    public IsolationLevel IsolationLevel { get; init; } = IsolationLevel.ReadUncommitted;

    /// <summary>
    /// <c>allow.auto.create.topics</c>, default true: lets the broker create a subscribed or assigned topic that does
    /// not exist, if its own configuration allows that.
    /// </summary>
    public bool AllowAutoCreateTopics { get; init; } = true;

    /// <summary>
    /// <c>default.api.timeout.ms</c>, default 1 min: the time limit for commits and offset lookups, including retries.
    /// </summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Default false. True: a list of records, its keys and its values are valid only until the next poll, or until the
    /// next record of a loop, which reuses their memory. Nothing is allocated for a record then. Not possible with
    /// <see cref="KafkaConsumer.ForEachAsync"/>, which polls while it handles records.
    /// </summary>
    public bool ReuseRecordMemory { get; init; }

    /// <summary>
    /// Whether polls return the same list again and again, for an application that takes the records out of it. Unlike
    /// with <see cref="ReuseRecordMemory"/>, keys and values stay valid.
    /// </summary>
    internal bool ReusePolledList { get; init; }

    /// <summary>
    /// Like <c>enable.partition.eof</c> of librdkafka: called when the application has processed all records of a
    /// partition, also of an empty one, and again each time it has caught up with new ones. With
    /// <see cref="IsolationLevel.ReadCommitted"/>, a partition ends before its first open transaction. Called during a
    /// poll, which throws what it throws. Null for no calls.
    /// </summary>
    public Action<PartitionEnd>? EndReached { get; init; }

    /// <summary><c>check.crcs</c>, default true: verifies the checksum of each batch.</summary>
    public bool CheckCrcs { get; init; } = true;

    /// <summary>
    /// The maximum decompressed size of a batch in bytes, default 256 MiB. Protects the process from running out of
    /// memory: a larger batch makes the poll throw instead.
    /// </summary>
    public int DecompressedBatchBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <summary>Creates options with Kafka's defaults.</summary>
    public ConsumerOptions()
    {
    }

    /// <summary>Creates options with Kafka's defaults and connection options that several clients share.</summary>
    [SetsRequiredMembers]
    public ConsumerOptions(ClientOptions common)
        : base(common)
    {
    }

    /// <summary>Creates options from Kafka's consumer properties.</summary>
    /// <inheritdoc cref="ClientOptions.From" path="/param"/>
    /// <inheritdoc cref="ClientOptions.From" path="/exception"/>
    public static new ConsumerOptions From(IReadOnlyDictionary<string, string> properties)
    {
        OptionReader reader = new(properties);
        UnsetProperties? unset = reader.UseConfluentDefaults(ConfluentDefaults.Consumer);
        ClientOptions common = FromReader(reader);
        string? group = reader.Text("group.id");
        TimeSpan? resetAge = ResetAgeOf(reader.Text("auto.offset.reset"));
        ConsumerOptions options = new(common)
        {
            GroupId = group,
            GroupInstanceId = reader.Text("group.instance.id"),
            GroupProtocol = reader.OneOf("group.protocol", GroupProtocol.Classic,
                ("classic", GroupProtocol.Classic), ("consumer", GroupProtocol.Consumer)),
            RemoteAssignor = reader.Text("group.remote.assignor"),
            Rack = reader.Text("client.rack") is { Length: > 0 } rack ? rack : null,
            AutoOffsetReset = resetAge is not null
                ? AutoOffsetReset.ByDuration
                : reader.OneOf("auto.offset.reset", AutoOffsetReset.Latest,
                    ("latest", AutoOffsetReset.Latest), ("earliest", AutoOffsetReset.Earliest),
                    ("none", AutoOffsetReset.None)),
            AutoOffsetResetAge = resetAge ?? default,
            EnableAutoCommit = reader.Flag("enable.auto.commit", group is not null),
            EnableAutoOffsetStore = reader.Flag("enable.auto.offset.store", true),
            AutoCommitInterval = reader.Milliseconds("auto.commit.interval.ms", TimeSpan.FromSeconds(5)),
            PollIntervalMax = reader.Milliseconds("max.poll.interval.ms", TimeSpan.FromMinutes(5), 1),
            PollRecordsMax = reader.Integer("max.poll.records", 500, 1),
            FetchBytesMin = reader.Integer("fetch.min.bytes", 1, 0),
            FetchBytesMax = reader.Integer("fetch.max.bytes", common.FetchBytesDefault, 0),
            PartitionFetchBytesMax = reader.Integer("max.partition.fetch.bytes", 1024 * 1024, 0),
            FetchWaitMax = reader.Milliseconds("fetch.max.wait.ms", TimeSpan.FromMilliseconds(500)),
            IsolationLevel = reader.OneOf("isolation.level", IsolationLevel.ReadUncommitted,
                ("read_uncommitted", IsolationLevel.ReadUncommitted), ("read_committed", IsolationLevel.ReadCommitted)),
            AllowAutoCreateTopics = reader.Flag("allow.auto.create.topics", true),
            CallTimeout = reader.Milliseconds("default.api.timeout.ms", TimeSpan.FromMinutes(1)),
            CheckCrcs = reader.Flag("check.crcs", true),
        };
        options = WithClassicOptions(options, reader) with { IgnoredProperties = reader.Complete(), Unset = unset };
        options.Validate();
        return options;
    }

    /// <summary>
    /// Options with the defaults of Confluent.Kafka and librdkafka instead of Java's, like the property
    /// <c>barnabas.defaults=confluent</c>. Change them with <c>with</c>. The client's guide lists them.
    /// </summary>
    public static ConsumerOptions WithConfluentDefaults(BrokerList bootstrapServers) =>
        From(ConfluentDefaults.Preset(bootstrapServers)) with { EnableAutoCommit = true };

    /// <summary>The former name of <see cref="From"/>.</summary>
    [Obsolete("Use From, and IgnoredProperties of its result.")]
    public static ConsumerOptions FromProperties(
        IReadOnlyDictionary<string, string> properties, out IReadOnlyList<string> withoutEffect)
    {
        ConsumerOptions options = From(properties);
        withoutEffect = options.IgnoredProperties;
        return options;
    }

    internal AutoOffsetReset ResetOf(TopicPartition partition) =>
        AutoOffsetResetOf?.Invoke(partition.Topic) ?? AutoOffsetReset;

    /// <summary>Checks the range of each option and the rules between options.</summary>
    internal override void Validate()
    {
        base.Validate();
        RequireRange("auto.commit.interval.ms", AutoCommitInterval);
        RequireRange(SessionKey, SessionTimeout, 1);
        RequireRange(HeartbeatKey, HeartbeatInterval, 1);
        RequireRange("max.poll.interval.ms", PollIntervalMax, 1);
        RequireRange("max.poll.records", PollRecordsMax, 1);
        RequireRange("fetch.min.bytes", FetchBytesMin, 0);
        RequireFetchBytes(FetchBytesMax);
        RequireRange("max.partition.fetch.bytes", PartitionFetchBytesMax, 0);
        RequireRange("fetch.max.wait.ms", FetchWaitMax);
        RequireRange("default.api.timeout.ms", CallTimeout);
        if (HeartbeatInterval >= SessionTimeout)
        {
            throw new ClientOptionException(HeartbeatKey, null, "must be less than session.timeout.ms");
        }

        if (GroupProtocol == GroupProtocol.Consumer && ClassicOnly is { } key)
        {
            string instead = key == AssignorsKey ? "group.remote.assignor" : $"the group config consumer.{key}";
            throw new ClientOptionException(key, null, $"cannot be set with group.protocol=consumer; use {instead}");
        }

        if (AutoOffsetResetAge < TimeSpan.Zero)
        {
            throw new ClientOptionException("auto.offset.reset", null, "the duration must not be negative");
        }

        if (Assignors.Count == 0)
        {
            throw new ClientOptionException(AssignorsKey, null, "must not be empty");
        }
    }

    private protected override IEnumerable<(string Key, string Difference)> DifferencesFromConfluent()
    {
        if (IsolationLevel == IsolationLevel.ReadUncommitted)
        {
            yield return (
                "isolation.level",
                "isolation.level is read_uncommitted here and read_committed there, so aborted records are returned");
        }

        if (AllowAutoCreateTopics)
        {
            yield return (
                "allow.auto.create.topics",
                "allow.auto.create.topics is true here and false there, so a mistyped topic may be created");
        }
    }

    // Only those that are given: the others must not count as set.
    private static ConsumerOptions WithClassicOptions(ConsumerOptions options, OptionReader reader)
    {
        bool isGiven = reader.Has(AssignorsKey);
        reader.UseConfluentDefaults(ConfluentDefaults.ClassicConsumer);
        if (reader.List(AssignorsKey) is { Count: > 0 } assignors)
        {
            options = options with { Assignors = AssignorsOf(assignors), ClassicOnly = isGiven ? AssignorsKey : null };
        }

        if (reader.Text(SessionKey) is not null)
        {
            options = options with { SessionTimeout = reader.Milliseconds(SessionKey, default, 1) };
        }

        return reader.Text(HeartbeatKey) is null
            ? options
            : options with { HeartbeatInterval = reader.Milliseconds(HeartbeatKey, default, 1) };
    }

    private static TimeSpan? ResetAgeOf(string? reset)
    {
        const string Prefix = "by_duration:";
        if (reset is null || !reset.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        try
        {
            return XmlConvert.ToTimeSpan(reset[Prefix.Length..]);
        }
        catch (FormatException)
        {
            throw new ClientOptionException(
                "auto.offset.reset", reset, "must contain an ISO 8601 duration, such as by_duration:PT24H");
        }
    }

    private static List<IGroupAssignor> AssignorsOf(IReadOnlyList<string> names)
    {
        List<IGroupAssignor> assignors = [];
        foreach (string name in names)
        {
            // Property files contain Java class names; the last part identifies the assignor.
            string last = name[(name.LastIndexOf('.') + 1)..];
            assignors.Add(last switch
            {
                "range" or "RangeAssignor" => new RangeAssignor(),
                "roundrobin" or "RoundRobinAssignor" => new RoundRobinAssignor(),
                "sticky" or "StickyAssignor" => new StickyAssignor(),
                "cooperative-sticky" or "CooperativeStickyAssignor" => new CooperativeStickyAssignor(),
                _ => throw new ClientOptionException(AssignorsKey, name,
                    "must be RangeAssignor, RoundRobinAssignor, StickyAssignor or CooperativeStickyAssignor"),
            });
        }

        return assignors;
    }
}
