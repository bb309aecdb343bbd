using System.Buffers;
using System.Runtime.InteropServices;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The content of the checkpoint of high watermarks. It has a line for each log and is written every few seconds, so
/// the last content is kept, and only the lines that have changed or are new are formatted.
/// </summary>
internal sealed class HighWatermarkText
{
    private readonly List<Line> _lines = [];
    private ArrayBufferWriter<byte> _text = new();
    private ArrayBufferWriter<byte> _before = new();
    private int _headLength;

    /// <summary>The result is valid until the next call.</summary>
    public ReadOnlySpan<byte> Of(IReadOnlyList<PartitionLog> logs)
    {
        (_text, _before) = (_before, _text);
        ReadOnlySpan<byte> before = _before.WrittenSpan[_headLength..];
        _text.ResetWrittenCount();
        CheckpointText.WriteHead(_text, logs.Count, isMarked: true);
        _headLength = _text.WrittenCount;

        int known = _lines.Count;
        CollectionsMarshal.SetCount(_lines, logs.Count);
        Span<Line> lines = CollectionsMarshal.AsSpan(_lines);
        (int copied, int position) = (0, 0);
        for (int i = 0; i < lines.Length; i++)
        {
            Line last = i < known ? lines[i] : default;
            if (!ReferenceEquals(last.Log, logs[i]) || last.Marks.HighWatermark != last.Offset)
            {
                _text.Write(before[copied..position]);
                lines[i] = Write(logs[i]);
                copied = position + last.Length;
            }

            position += last.Length;
        }

        _text.Write(before[copied..position]);
        return _text.WrittenSpan;
    }

    private Line Write(PartitionLog log)
    {
        int start = _text.WrittenCount;
        Offset offset = log.HighWatermark;
        OffsetCheckpoint.WriteLine(_text, log.Partition, offset);
        return new Line(log, log.Marks, offset, _text.WrittenCount - start);
    }

    /// <param name="Marks">The log's marks, kept here to save two cache misses for each line.</param>
    private readonly record struct Line(PartitionLog Log, LogMarks Marks, Offset Offset, int Length);
}
