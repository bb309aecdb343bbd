using Barnabas.Kernel;

namespace Barnabas.Replication;

[Obsolete("Use FollowerFetchResult.")]
public readonly ref struct ReplicatedAnswer
{
    public required Offset FetchOffset { get; init; }

    public ReadOnlySpan<byte> Records { get; init; }

    public Offset HighWatermark { get; init; }

    public Offset LogStartOffset { get; init; }

    internal FollowerFetchResult ToResult() => new()
    {
        FetchOffset = FetchOffset,
        Records = Records,
        HighWatermark = HighWatermark,
        LogStartOffset = LogStartOffset,
    };
}
