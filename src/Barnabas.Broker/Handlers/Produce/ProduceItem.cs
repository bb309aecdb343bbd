using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>One partition of a produce request, and the result.</summary>
internal struct ProduceItem : INamesPartition
{
    /// <summary>Identifies the topic in responses from version 13 on.</summary>
    public Uuid TopicId;

    /// <summary>Identifies the topic in responses before version 13.</summary>
    public ReadOnlyMemory<byte> NameUtf8;

    /// <summary>
    /// The index of the topic in the request: items with the same index belong together in the response.
    /// </summary>
    public int Topic;

    public int Index;

    public Partition? Partition;

    /// <summary>Why there is no partition: it is not here, or the client may not write to it.</summary>
    public ErrorCode Absence;

    /// <summary>The partition if only other brokers have it.</summary>
    public PartitionImage? Elsewhere;

    /// <summary>Where the records are in the frame; not used any more once they are appended.</summary>
    public int RecordsOffset;

    public int RecordsLength;

    /// <summary>Permits the log to accept records of a transaction.</summary>
    public TransactionClaim Claim;

    /// <summary>The records are not appended until the transaction coordinator has confirmed the partition.</summary>
    public bool AwaitsCoordinator;

    /// <summary>
    /// The records expand too far for this turn, or await validation; see <see cref="PostponedProduce"/>.
    /// </summary>
    public bool IsPostponed;

    /// <summary>Null unless the records have had to wait for the validation of their schemas.</summary>
    public SchemaCheck? SchemaCheck;

    /// <summary>
    /// With <see cref="ErrorCode.None"/> the records are in the log, but may not be acknowledged yet.
    /// </summary>
    public AppendResult Result;

    /// <summary><c>flush.messages</c> of the topic requires a flush before these records are acknowledged.</summary>
    public bool AwaitsFlush;

    /// <summary>It was postponed because the topic id of its new log must be synced first.</summary>
    public bool AwaitsTopicId;

    readonly Partition? INamesPartition.NamedPartition => Partition;
}
