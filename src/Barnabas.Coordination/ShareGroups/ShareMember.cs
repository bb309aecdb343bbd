namespace Barnabas.Coordination;

/// <summary>The state of a member of a share group (KIP-932).</summary>
internal sealed record ShareMember(string Id) : EpochMember(Id)
{
    /// <summary>Sorted, without duplicates.</summary>
    public string[] Topics { get; init; } = [];

    /// <summary>The partitions that the member reads. Other members may read them too.</summary>
    public AssignedPartitions Assigned { get; init; } = AssignedPartitions.None;

    public override long Bytes =>
        ClassicMember.MeasureBytes(Id, RackId, ClientId, ClientHost, [])
        + Topics.Sum(static topic => 2L * topic.Length);

    public bool HasSameTopics(ShareMember other) =>
        ReferenceEquals(Topics, other.Topics) || Topics.SequenceEqual(other.Topics, StringComparer.Ordinal);

    public bool HasSameSubscription(ShareMember other) =>
        RackId == other.RackId && ClientId == other.ClientId && ClientHost == other.ClientHost && HasSameTopics(other);
}
