using System.Buffers;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The content of the checkpoint of high watermarks. It has a line for each log and is written every few seconds, so
/// the last content is kept, and only the lines that have changed are formatted again.
/// </summary>
internal sealed class HighWatermarkText
{
    private IReadOnlyList<PartitionLog>? _logs;
    private TopicPartition[] _partitions = [];
    private Line[] _lines = [];
    private ArrayBufferWriter<byte> _text = new();
    private ArrayBufferWriter<byte> _spare = new();

    /// <summary>The result is valid until the next call.</summary>
    /// <param name="logs">The same list for as long as the same logs are open.</param>
    public ReadOnlySpan<byte> Of(IReadOnlyList<PartitionLog> logs)
    {
        if (ReferenceEquals(logs, _logs))
        {
            Update();
        }
        else
        {
            FormatAll(logs);
        }

        return _text.WrittenSpan;
    }

    private void FormatAll(IReadOnlyList<PartitionLog> logs)
    {
        _partitions = new TopicPartition[logs.Count];
        _lines = new Line[logs.Count];
        _text.ResetWrittenCount();
        CheckpointText.WriteHead(_text, logs.Count, isMarked: true);
        for (int i = 0; i < logs.Count; i++)
        {
            int start = _text.WrittenCount;
            Offset offset = logs[i].HighWatermark;
            _partitions[i] = logs[i].Partition;
            OffsetCheckpoint.WriteLine(_text, _partitions[i], offset);
            _lines[i] = new Line(logs[i].Marks, offset, _text.WrittenCount - start);
        }

        _logs = logs;
    }

    private void Update()
    {
        ReadOnlySpan<byte> before = _text.WrittenSpan;
        _spare.ResetWrittenCount();
        CheckpointText.WriteHead(_spare, _lines.Length, isMarked: true);
        int copied = _spare.WrittenCount;
        int position = copied;
        for (int i = 0; i < _lines.Length; i++)
        {
            Line line = _lines[i];
            if (line.Marks.HighWatermark is var offset && offset != line.Offset)
            {
                _spare.Write(before[copied..position]);
                int start = _spare.WrittenCount;
                OffsetCheckpoint.WriteLine(_spare, _partitions[i], offset);
                _lines[i] = new Line(line.Marks, offset, _spare.WrittenCount - start);
                copied = position + line.Length;
            }

            position += line.Length;
        }

        _spare.Write(before[copied..]);
        (_text, _spare) = (_spare, _text);
    }

    private readonly record struct Line(LogMarks Marks, Offset Offset, int Length);
}
