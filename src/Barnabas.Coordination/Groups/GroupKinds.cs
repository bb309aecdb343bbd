using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// The parts of a shard for each kind of group. Those of share and streams groups are created when they are first
/// needed.
/// </summary>
internal sealed class GroupKinds
{
    private readonly IGroupParts?[] _parts = new IGroupParts?[(int)GroupKind.Streams + 1];
    private readonly GroupShardContext _context;

    public GroupKinds(GroupShardContext context, Rebalances rebalances)
    {
        _context = context;
        Consumers = new ConsumerGroupParts(context, rebalances);
        _parts[(int)GroupKind.Classic] = new ClassicGroupParts(context.Groups, rebalances);
        _parts[(int)GroupKind.Consumer] = Consumers;
    }

    public ConsumerGroupParts Consumers { get; }

    public StreamsGroupParts Streams => (StreamsGroupParts)Of(GroupKind.Streams);

    public ShareGroupParts Shares => (ShareGroupParts)Of(GroupKind.Share);

    /// <summary>Null if the shard has never had a share group.</summary>
    public ShareGroupParts? SharesIfUsed => (ShareGroupParts?)_parts[(int)GroupKind.Share];

    /// <summary>The kind of group to which records of this type belong; null for offsets and unknown types.</summary>
    public static GroupKind? OfRecord(short recordType) =>
        recordType == GroupRecords.GroupMetadataType ? GroupKind.Classic
        : ConsumerGroupRecords.Serves(recordType) ? GroupKind.Consumer
        : StreamsGroupRecords.Serves(recordType) ? GroupKind.Streams
        : ShareGroupRecords.Serves(recordType) ? GroupKind.Share
        : null;

    public IGroupParts Of(GroupKind kind) => _parts[(int)kind] ??=
        kind == GroupKind.Share ? new ShareGroupParts(_context) : new StreamsGroupParts(_context);

    public void OnUnloaded(ErrorCode error)
    {
        foreach (IGroupParts? parts in _parts)
        {
            parts?.OnUnloaded(error);
        }
    }
}
