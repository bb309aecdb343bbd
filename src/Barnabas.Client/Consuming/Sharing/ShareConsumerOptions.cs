using System.Diagnostics.CodeAnalysis;

namespace Barnabas.Client;

/// <summary>Options of a <see cref="KafkaShareConsumer{TKey, TValue}"/>. The defaults are Kafka's.</summary>
/// <remarks>
/// The start position and isolation level are configured on the brokers, for the group: <c>share.auto.offset.reset</c>
/// and <c>share.isolation.level</c>.
/// </remarks>
public sealed record ShareConsumerOptions : ClientOptions
{
    private readonly int? _fetchBytesMax;

    /// <summary>
    /// <c>group.id</c>: the share group whose members the records are distributed among. Must not be empty.
    /// </summary>
    public required string GroupId { get; init; }

    /// <summary><c>client.rack</c>: the rack of this consumer; null for none.</summary>
    public string? Rack { get; init; }

    /// <summary><c>share.acknowledgement.mode</c>, default implicit: when records are acknowledged.</summary>
    public ShareAcknowledgementMode AcknowledgementMode { get; init; } = ShareAcknowledgementMode.Implicit;

    /// <summary>
    /// <c>share.acquire.mode</c>, default batch_optimized. <see cref="ShareAcquireMode.RecordLimit"/> requires Kafka
    /// 4.2.
    /// </summary>
    public ShareAcquireMode AcquireMode { get; init; } = ShareAcquireMode.BatchOptimized;

    /// <summary>
    /// <c>max.poll.records</c>, default 500: the maximum number of records that a poll returns, at least 1.
    /// </summary>
    public int PollRecordsMax { get; init; } = 500;

    /// <summary>
    /// <c>max.poll.interval.ms</c>, default 5 min: how long a handler of <c>ForEachAsync</c> may take. Its record is
    /// then released for other members. A consumer that is not polled for this long, or has no free handler, leaves its
    /// group until it polls again.
    /// </summary>
    public TimeSpan PollIntervalMax { get; init; } = TimeSpan.FromMinutes(5);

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
    /// <c>fetch.max.wait.ms</c>, default 500 ms: how long the broker waits for <see cref="FetchBytesMin"/>. While
    /// the consumer holds records of that broker, the limit is a quarter of their lock duration.
    /// </summary>
    public TimeSpan FetchWaitMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary><c>check.crcs</c>, default true: verifies the checksum of each batch.</summary>
    public bool CheckCrcs { get; init; } = true;

    /// <summary>The maximum decompressed size of a batch in bytes, default 256 MiB.</summary>
    public int DecompressedBatchBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <summary>
    /// Called when acknowledgements were rejected or may not have reached the broker; the records may be redelivered to
    /// any member. Called on any thread; must return quickly and must not throw. Null to report them to
    /// <see cref="ClientOptions.EventRaised"/>.
    /// </summary>
    public Action<AcknowledgementFailure>? AcknowledgementFailed { get; init; }

    /// <summary>Creates options with Kafka's defaults.</summary>
    public ShareConsumerOptions()
    {
    }

    /// <summary>
    /// Creates options with Kafka's defaults and shared connection options. <see cref="GroupId"/> must still be set.
    /// </summary>
    [SetsRequiredMembers]
    public ShareConsumerOptions(ClientOptions common)
        : base(common) =>
        GroupId = "";

    /// <summary>Creates options from Kafka's share consumer properties.</summary>
    /// <inheritdoc cref="ClientOptions.From" path="/param"/>
    /// <inheritdoc cref="ClientOptions.From" path="/exception"/>
    public static new ShareConsumerOptions From(IReadOnlyDictionary<string, string> properties)
    {
        OptionReader reader = new(properties);
        ClientOptions common = FromReader(reader);
        ShareConsumerOptions options = new(common)
        {
            GroupId = reader.Text("group.id", ""),
            Rack = reader.Text("client.rack") is { Length: > 0 } rack ? rack : null,
            AcknowledgementMode = reader.OneOf("share.acknowledgement.mode", ShareAcknowledgementMode.Implicit,
                ("implicit", ShareAcknowledgementMode.Implicit), ("explicit", ShareAcknowledgementMode.Explicit)),
            AcquireMode = reader.OneOf("share.acquire.mode", ShareAcquireMode.BatchOptimized,
                ("batch_optimized", ShareAcquireMode.BatchOptimized), ("record_limit", ShareAcquireMode.RecordLimit)),
            PollRecordsMax = reader.Integer("max.poll.records", 500, 1),
            PollIntervalMax = reader.Milliseconds("max.poll.interval.ms", TimeSpan.FromMinutes(5)),
            FetchBytesMin = reader.Integer("fetch.min.bytes", 1, 0),
            FetchBytesMax = reader.Integer("fetch.max.bytes", common.FetchBytesDefault, 0),
            FetchWaitMax = reader.Milliseconds("fetch.max.wait.ms", TimeSpan.FromMilliseconds(500)),
            CheckCrcs = reader.Flag("check.crcs", true),
        };
        options = options with { IgnoredProperties = reader.Complete() };
        options.Validate();
        return options;
    }

    /// <summary>Returns the options that decoding records requires.</summary>
    internal ConsumerOptions ForDecoding() => new(this)
    {
        CheckCrcs = CheckCrcs,
        DecompressedBatchBytesMax = DecompressedBatchBytesMax,
    };

    /// <inheritdoc/>
    internal override void Validate()
    {
        base.Validate();
        if (GroupId is not { Length: > 0 })
        {
            throw new ClientOptionException("group.id", GroupId, "must not be empty for a share consumer");
        }

        RequireRange("max.poll.records", PollRecordsMax, 1);
        RequireRange("max.poll.interval.ms", PollIntervalMax, 1);
        RequireRange("fetch.min.bytes", FetchBytesMin, 0);
        RequireFetchBytes(FetchBytesMax);
        RequireRange("fetch.max.wait.ms", FetchWaitMax);
    }
}
