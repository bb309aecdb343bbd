using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>Copies the records that match a filter, a bounded portion at a time. Not thread-safe.</summary>
internal sealed class RecordCollector
{
    private const int PortionBytesMax = 1 << 20;

    private readonly TopicReader _reader;
    private readonly RecordFilter? _filter;
    private readonly PartitionScanner _scanner;
    private readonly RecordVisitor _visit;
    private int _partition;
    private int _recordsMax;
    private long _bytes;

    public RecordCollector(TopicReader reader, RecordFilter? filter)
    {
        (_reader, _filter, _visit) = (reader, filter, Visit);
        _scanner = reader.NewScanner(filter?.Needle);
    }

    /// <summary>The matches of the last step.</summary>
    public List<StoredRecord> Found { get; } = [];

    /// <summary>The matches of all steps that were counted, but not copied.</summary>
    public long Skipped { get; private set; }

    public long BytesRead => _scanner.Bytes;

    /// <summary>One fetch; returns the next offset, or null if the partition cannot be read.</summary>
    /// <param name="recordsMax">The step ends after so many matches. With 0, all are only counted.</param>
    public Task<long?> StepAsync(int partition, OffsetRange range, int recordsMax)
    {
        Found.Clear();
        (_partition, _recordsMax, _bytes) = (partition, recordsMax, 0);
        return _reader.StepAsync(_scanner, partition, range, _visit);
    }

    private bool Visit(in RecordBatch batch, in Record record)
    {
        if (_filter?.Matches(record) == false)
        {
            return true;
        }

        if (_recordsMax == 0)
        {
            Skipped++;
            return true;
        }

        Found.Add(new StoredRecord(_partition, batch, record));
        _bytes += Found[^1].Size;
        return Found.Count < _recordsMax && _bytes < PortionBytesMax;
    }
}
