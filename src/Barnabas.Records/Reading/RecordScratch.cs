using System.Buffers;
using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>
/// Reusable memory for the decompressed records of one batch. Not thread-safe; a returned reader is valid until the
/// next call.
/// </summary>
/// <param name="retainedBytes">How much memory is kept for the next batch; more than that is released.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RecordScratch(int retainedBytes = RecordScratch.DefaultRetainedBytes)
{
    /// <summary>A batch of 1 MB (the default of <c>max.message.bytes</c>) that was compressed to a quarter.</summary>
    public const int DefaultRetainedBytes = 4 * 1024 * 1024;

    private const int FirstSize = 64 * 1024;

    private readonly GrowableBuffer _buffer = new(FirstSize);
    private RecordWindow? _window;

    /// <summary>Bytes allocated now.</summary>
    internal int Capacity => _buffer.Capacity;

    internal ReadOnlySpan<byte> Written => _buffer.Written;

    /// <summary>The size of the batch that was examined last, or of what was expanded of it.</summary>
    internal long ExaminedBytes => _window?.Produced ?? 0;

    /// <summary>
    /// Reads the records of any batch. A compressed batch is decompressed into this memory by one of
    /// <paramref name="codecs"/>; if that fails, the reader has no records and a fault.
    /// </summary>
    public RecordReader Read(RecordBatch batch, CompressionCodecs codecs, DecompressionLimit limit)
    {
        if (batch.Compression == CompressionType.None)
        {
            return new RecordReader(batch);
        }

        if (batch.IsLegacy)
        {
            return LegacyMessageSet.Open(batch, codecs, this, limit);
        }

        RecordFault fault = Decompress(batch.Compression, batch.RecordBytes, codecs, limit);
        return fault == RecordFault.None ? new RecordReader(batch, Written) : new RecordReader(fault);
    }

    /// <summary>
    /// Examines all records of a compressed batch of magic 2 without storing them: uses no more than the retained
    /// memory, whatever the decompressed size, unless the codec needs its output in one piece.
    /// </summary>
    internal RecordFault Examine(
        RecordBatch batch, CompressionCodecs codecs, DecompressionLimit limit, ref RecordFindings findings)
    {
        _window ??= new RecordWindow(_buffer, retainedBytes);
        _window.Begin(batch, findings);
        RecordFault fault = Decompress(
            batch.Compression, batch.RecordBytes, codecs, limit, _window, wholeBytesMax: retainedBytes);
        if (fault != RecordFault.None)
        {
            return fault;
        }

        if (_window.IsPassing)
        {
            fault = _window.End();
            findings = _window.Findings;
            return fault;
        }

        return new RecordReader(batch, Written).Examine(ref findings);
    }

    /// <summary>The records of the batch that was examined last and found valid.</summary>
    internal RecordReader ReadExamined(RecordBatch batch, CompressionCodecs codecs, DecompressionLimit limit) =>
        _window is { IsPassing: true } ? Read(batch, codecs, limit) : new RecordReader(batch, Written);

    internal RecordFault Decompress(
        CompressionType type, ReadOnlySpan<byte> source, CompressionCodecs codecs, DecompressionLimit limit) =>
        Decompress(type, source, codecs, limit, _buffer, wholeBytesMax: int.MaxValue);

    /// <summary>Releases memory beyond what is retained.</summary>
    internal void Clear() => _buffer.Clear(retainedBytes);

    private RecordFault Decompress(
        CompressionType type,
        ReadOnlySpan<byte> source,
        CompressionCodecs codecs,
        DecompressionLimit limit,
        IBufferWriter<byte> destination,
        int wholeBytesMax)
    {
        Clear();
        ICompressionCodec? codec = codecs.Find(type);
        if (codec is null)
        {
            return RecordFault.UnknownCodec;
        }

        try
        {
            codec.Decompress(source, destination, limit.For(source.Length), wholeBytesMax);
            return RecordFault.None;
        }
        catch (CompressionException failure)
        {
            return failure.LimitExceeded ? RecordFault.LimitExceeded : RecordFault.BadCompression;
        }
    }
}
