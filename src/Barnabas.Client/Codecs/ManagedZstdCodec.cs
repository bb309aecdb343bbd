using System.Buffers;
using Barnabas.Kernel;
using ZstdSharp;

namespace Barnabas.Client;

/// <summary>
/// Zstandard (KIP-110), one whole batch per call. One compressor and one decompressor are kept between calls.
/// Concurrent calls create their own, of which one is kept and the others are disposed.
/// </summary>
internal sealed class ManagedZstdCodec : ICompressionCodec
{
    private const int DefaultLevel = 3;

    // The highest compression ratio of the format: a four-byte RLE block that yields 128 KiB.
    private const long BlockOutputMax = 128 * 1024;
    private const int BlockInputMin = 4;

    private Compressor? _compressor;
    private Decompressor? _decompressor;

    public CompressionType Type => CompressionType.Zstd;

    public void Compress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int? level = null)
    {
        Compressor compressor = Interlocked.Exchange(ref _compressor, null) ?? new Compressor();
        compressor.Level = level ?? DefaultLevel;
        Span<byte> output = destination.GetSpan(Compressor.GetCompressBound(source.Length));
        destination.Advance(compressor.Wrap(source, output));
        Interlocked.Exchange(ref _compressor, compressor)?.Dispose();
    }

    public void Decompress(
        ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int limit, int wholeBytesMax = int.MaxValue)
    {
        if (source.IsEmpty)
        {
            throw new CompressionException("The Zstandard frame is missing.");
        }

        Decompressor decompressor = Interlocked.Exchange(ref _decompressor, null) ?? new Decompressor();
        try
        {
            // The decompressed size that the frame header declares, or the upper bound for its blocks if it declares
            // none.
            ulong claimed = Decompressor.GetDecompressedSize(source);
            if (claimed > (ulong)(((source.Length / BlockInputMin) + 1) * BlockOutputMax))
            {
                throw new CompressionException("The Zstandard frame declares a larger size than it can contain.");
            }

            int size = (int)Math.Min(claimed, (ulong)limit);
            Span<byte> output = destination.GetSpan(Math.Max(1, size))[..size];
            if (!decompressor.TryUnwrap(source, output, out int written))
            {
                throw CodecOutput.LimitExceeded(limit);
            }

            destination.Advance(written);
        }
        catch (ZstdException error)
        {
            throw new CompressionException($"Zstandard: {error.Message}.");
        }

        Interlocked.Exchange(ref _decompressor, decompressor)?.Dispose();
    }
}
