using System.Collections;

namespace Barnabas.Coordination;

/// <summary>
/// The records of one commit. They are appended and replayed before the next commit is handled, so the records and
/// their keys and values are reused.
/// </summary>
internal sealed class OffsetRecords(bool hasTopicIds) : IReadOnlyList<CoordinatorRecord>
{
    /// <summary>Limits the memory that is kept after a very large commit.</summary>
    private const int KeptMax = 1024;

    private readonly List<CoordinatorRecord> _records = [];

    public int Count { get; private set; }

    public CoordinatorRecord this[int index] => _records[index];

    public void Clear()
    {
        Count = 0;
        if (_records.Count > KeptMax)
        {
            _records.Clear();
        }
    }

    public void Add(string groupId, string topic, int partition, in CommittedOffset committed)
    {
        if (Count == _records.Count)
        {
            _records.Add(GroupRecords.Offset(groupId, topic, partition, committed, hasTopicIds));
        }
        else if (!GroupRecords.TryRewrite(_records[Count], groupId, topic, partition, committed, hasTopicIds))
        {
            _records[Count] = GroupRecords.Offset(groupId, topic, partition, committed, hasTopicIds);
        }

        Count++;
    }

    public IEnumerator<CoordinatorRecord> GetEnumerator()
    {
        for (int i = 0; i < Count; i++)
        {
            yield return _records[i];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
