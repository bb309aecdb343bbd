using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// The ids of share and streams groups that Apache Kafka has left in the log. Nothing is written under such an id:
/// Apache Kafka cannot load a partition in which one id has records of two types of group, and a streams group needs
/// its offsets when it returns there. Changes only while the log is loaded.
/// </summary>
internal sealed class ReservedGroupIds
{
    private readonly Dictionary<string, string> _types = new(StringComparer.Ordinal);

    /// <summary>The ids with the types of their groups, ordered by id.</summary>
    public IEnumerable<KeyValuePair<string, string>> All =>
        _types.OrderBy(static group => group.Key, StringComparer.Ordinal);

    public bool Contains(ReadOnlySpan<char> groupId) =>
        _types.Count > 0 && _types.GetAlternateLookup<ReadOnlySpan<char>>().ContainsKey(groupId);

    /// <summary>Any record shows that its group exists, because compaction keeps them in any order.</summary>
    public void Replay(IRecordMessage key, bool isTombstone)
    {
        string? share = ShareGroupOf(key);
        if ((share ?? StreamsGroupOf(key)) is not { } groupId)
        {
            return;
        }

        if (!isTombstone)
        {
            _types[groupId] = share is null ? "streams" : "share";
        }
        else if (key is ShareGroupMetadataKey or StreamsGroupMetadataKey)
        {
            _types.Remove(groupId);
        }
    }

    /// <summary>An earlier release gave the id to a classic or consumer group, which must keep working.</summary>
    public void Release(string groupId) => _types.Remove(groupId);

    private static string? ShareGroupOf(IRecordMessage key) => key switch
    {
        ShareGroupMetadataKey of => of.GroupId,
        ShareGroupMemberMetadataKey of => of.GroupId,
        ShareGroupTargetAssignmentMetadataKey of => of.GroupId,
        ShareGroupTargetAssignmentMemberKey of => of.GroupId,
        ShareGroupCurrentMemberAssignmentKey of => of.GroupId,
        ShareGroupStatePartitionMetadataKey of => of.GroupId,
        _ => null,
    };

    private static string? StreamsGroupOf(IRecordMessage key) => key switch
    {
        StreamsGroupMetadataKey of => of.GroupId,
        StreamsGroupMemberMetadataKey of => of.GroupId,
        StreamsGroupTargetAssignmentMetadataKey of => of.GroupId,
        StreamsGroupTargetAssignmentMemberKey of => of.GroupId,
        StreamsGroupCurrentMemberAssignmentKey of => of.GroupId,
        StreamsGroupTopologyKey of => of.GroupId,
        _ => null,
    };
}
