using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Coordination;

/// <summary>
/// Applies committed offsets from the bytes of their records: nearly all records of a large log. Those of one commit
/// follow each other, so that the group and topic of a record are usually those of the last one.
/// </summary>
internal sealed class OffsetReplay(GroupDirectory groups, OffsetStore offsets)
{
    private readonly ReusedText _groupId = new();
    private readonly ReusedText _topic = new();
    private readonly ReusedText _metadata = new();
    private string _lastMetadata = "";
    private OffsetTerms? _lastTerms;

    // Of the last record, which is enough to find the offsets of its topic again.
    private byte[] _groupAndTopic = [];
    private int _groupAndTopicLength;
    private TimelineDictionary<int, CommittedOffset>? _partitions;

    /// <summary>Applies the current record; false if it is not a committed offset.</summary>
    public bool TryReplay(in RecordReader records)
    {
        Record record = records.Current;
        if (!OffsetRecordReader.TryRead(record.Key.Span, record.Value.Span, out OffsetRecordReader read))
        {
            return false;
        }

        ReadOnlySpan<byte> groupAndTopic = GroupAndTopic(records);
        if (_partitions is null || !groupAndTopic.SequenceEqual(_groupAndTopic.AsSpan(0, _groupAndTopicLength)))
        {
            _partitions = Open(read, records);
            Remember(groupAndTopic);
        }

        _metadata.Set(read.Metadata);
        if (!_metadata.Text.SequenceEqual(_lastMetadata))
        {
            _lastMetadata = new string(_metadata.Text);
        }

        long? expires = read.ExpireTimestampMs == -1 ? null : read.ExpireTimestampMs;
        _lastTerms = OffsetTerms.Of(read.TopicId, expires, _lastTerms, TopicHints.Read(record));
        CommittedOffset committed = new(
            record.Offset.Value, read.Offset, read.LeaderEpoch, _lastMetadata, read.CommitTimestampMs, _lastTerms);
        offsets.Put(_partitions, read.Partition, committed);
        return true;
    }

    /// <summary>Another record may have removed the group of the last offset.</summary>
    public void Forget() => _partitions = null;

    /// <summary>Releases its memory.</summary>
    public void Trim()
    {
        Forget();
        _groupAndTopic = [];
        _groupId.Trim();
        _topic.Trim();
        _metadata.Trim();
    }

    /// <summary>The number of the partition comes last in the key.</summary>
    private static ReadOnlySpan<byte> GroupAndTopic(in RecordReader records) =>
        records.Current.Key.Span[..^sizeof(int)];

    private static int CountPartitions(RecordReader records)
    {
        ReadOnlySpan<byte> groupAndTopic = GroupAndTopic(records);
        int count = 1;
        while (records.MoveNext() && records.Current.Key.Span.StartsWith(groupAndTopic))
        {
            count++;
        }

        return count;
    }

    private TimelineDictionary<int, CommittedOffset> Open(scoped in OffsetRecordReader read, in RecordReader records)
    {
        _groupId.Set(read.GroupId);
        _topic.Set(read.Topic);
        string groupId = groups.FindOrCreate(_groupId.Text).Id;
        return offsets.TryOpen(groupId, _topic.Text, out TimelineDictionary<int, CommittedOffset>? known)
            ? known
            : offsets.Open(groupId, _topic.Text, CountPartitions(records));
    }

    private void Remember(ReadOnlySpan<byte> groupAndTopic)
    {
        if (groupAndTopic.Length > _groupAndTopic.Length)
        {
            _groupAndTopic = new byte[2 * groupAndTopic.Length];
        }

        groupAndTopic.CopyTo(_groupAndTopic);
        _groupAndTopicLength = groupAndTopic.Length;
    }
}
