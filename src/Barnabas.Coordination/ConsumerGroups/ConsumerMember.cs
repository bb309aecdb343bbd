namespace Barnabas.Coordination;

/// <summary>The state of a member of a consumer group (KIP-848).</summary>
internal sealed record ConsumerMember(string Id) : EpochMember(Id)
{
    /// <summary>Sorted, without duplicates.</summary>
    public string[] Topics { get; init; } = [];

    /// <summary>A regular expression for further topics; empty if there is none.</summary>
    public string Pattern { get; init; } = "";

    /// <summary>The assignor that the member prefers; null for no preference.</summary>
    public string? Assignor { get; init; }

    /// <summary>Null for a member with the consumer protocol.</summary>
    public ClassicProtocols? Classic { get; init; }

    /// <summary>The partitions that the member may read.</summary>
    public AssignedPartitions Assigned { get; init; } = AssignedPartitions.None;

    /// <summary>The partitions that the member must give up, and may still be reading.</summary>
    public AssignedPartitions PendingRevocation { get; init; } = AssignedPartitions.None;

    public override int? ClassicSessionTimeoutMs => Classic?.SessionTimeoutMs;

    public override long Bytes =>
        ClassicMember.MeasureBytes(Id, InstanceId, ClientId, ClientHost, Classic?.Protocols ?? [])
        + (2L * (Pattern.Length + Topics.Sum(static topic => topic.Length)));

    public bool HasSameSubscription(ConsumerMember other) =>
        InstanceId == other.InstanceId
        && RackId == other.RackId
        && ClientId == other.ClientId
        && ClientHost == other.ClientHost
        && HasSameTopics(other)
        && Pattern == other.Pattern
        && RebalanceTimeoutMs == other.RebalanceTimeoutMs
        && Assignor == other.Assignor
        && ClassicProtocols.Same(Classic, other.Classic);

    public bool HasSameTopics(ConsumerMember other) =>
        ReferenceEquals(Topics, other.Topics) || Topics.SequenceEqual(other.Topics, StringComparer.Ordinal);

    public bool HasSameAssignment(ConsumerMember other) =>
        Epoch == other.Epoch
        && PreviousEpoch == other.PreviousEpoch
        && State == other.State
        && Assigned.Is(other.Assigned)
        && PendingRevocation.Is(other.PendingRevocation);

    /// <summary>The same member in another epoch; the current one becomes the previous one.</summary>
    public ConsumerMember InEpoch(int epoch) => this with { Epoch = epoch, PreviousEpoch = Epoch };
}
