namespace Barnabas.Operations;

/// <summary>A transaction that is open in one partition.</summary>
/// <param name="FirstOffset"><c>read_committed</c> consumers do not get past this offset.</param>
/// <param name="LastWrite">The timestamp of the producer's last record in the partition.</param>
public sealed record TransactionStatus(
    string Topic, int Partition, long ProducerId, int ProducerEpoch, long FirstOffset, DateTimeOffset? LastWrite)
{
    /// <summary>Null if no coordinator lists the producer for this user.</summary>
    public string? TransactionalId { get; init; }

    /// <summary>Its state at the coordinator, such as <c>Ongoing</c>.</summary>
    public string? State { get; init; }

    public DateTimeOffset? Started { get; init; }

    /// <summary>The coordinator aborts it this long after its start.</summary>
    public long? TimeoutMs { get; init; }

    /// <summary>Its coordinator does not know that it is open here, so it will never end by itself.</summary>
    public bool IsHanging { get; init; }
}
