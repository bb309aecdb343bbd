using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;

namespace Barnabas.Kernel;

/// <summary>
/// Gzip, by the zlib that is part of the runtime: the only codec that needs no native library. The runtime offers it
/// only as a stream, so unlike the other codecs it allocates a few small objects per batch.
/// </summary>
public sealed class GzipCodec : ICompressionCodec
{
    /// <summary>Kafka's default of <c>compression.gzip.level</c>, zlib's own choice; allowed are also 1 to 9.</summary>
    public const int DefaultLevel = -1;

    private const int MaxLevel = 9;

    // The header and the trailer alone.
    private const int MinimumSize = 18;

    public CompressionType Type => CompressionType.Gzip;

    private static ReadOnlySpan<byte> EndContent => "end of the gzip members, end of the gzip members"u8;

    // A member that contains EndContent.
    private static ReadOnlySpan<byte> EndMember =>
    [
        0x1F, 0x8B, 0x08, 0x00, 0x00, 0x00, 0x00, 0x00, 0x02, 0x03, 0x4B, 0xCD, 0x4B, 0x51, 0xC8, 0x4F, 0x53, 0x28,
        0xC9, 0x48, 0x55, 0x48, 0xAF, 0xCA, 0x2C, 0x50, 0xC8, 0x4D, 0xCD, 0x4D, 0x4A, 0x2D, 0x2A, 0xD6, 0x51, 0x48,
        0xC5, 0x2E, 0x01, 0x00, 0x2E, 0xE9, 0x6F, 0xDC, 0x30, 0x00, 0x00, 0x00,
    ];

    public void Compress(ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int? level = null)
    {
#if NET9_0_OR_GREATER
        var options = new ZLibCompressionOptions
        {
            CompressionLevel = Math.Clamp(level ?? DefaultLevel, DefaultLevel, MaxLevel),
        };
#else
        CompressionLevel options = level switch
        {
            0 => CompressionLevel.NoCompression,
            >= 1 and <= 3 => CompressionLevel.Fastest,
            >= 8 => CompressionLevel.SmallestSize,
            _ => CompressionLevel.Optimal,
        };
#endif
        using var gzip = new GZipStream(new BufferWriterStream(destination), options);
        gzip.Write(source);
    }

    public void Decompress(
        ReadOnlySpan<byte> source, IBufferWriter<byte> destination, int limit, int wholeBytesMax = int.MaxValue)
    {
        if (source.Length < MinimumSize)
        {
            throw new CompressionException("The gzip stream is too short.");
        }

        // A stream cannot read from a span. Copying compressed bytes costs about a hundredth of decompressing them.
        byte[] copy = ArrayPool<byte>.Shared.Rent(source.Length + EndMember.Length);
        try
        {
            source.CopyTo(copy);
            using var gzip = new GZipStream(
                new MemoryStream(copy, 0, source.Length, writable: false), CompressionMode.Decompress);
            var output = new CodecOutput(destination, limit);
            Expand(gzip, ref output);

            // Nearly every stream has one member, whose trailer ends with its size; that saves a second pass.
            if (BinaryPrimitives.ReadUInt32LittleEndian(source[^sizeof(uint)..]) != (uint)output.Produced
                && !HasWholeMembers(copy, source.Length, output.Produced))
            {
                throw new CompressionException("The gzip stream is cut, or followed by something else.");
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(copy);
        }
    }

    private static void Expand(GZipStream gzip, ref CodecOutput output)
    {
        while (true)
        {
            int read;
            try
            {
                read = gzip.Read(output.Next());
            }
            catch (InvalidDataException damage)
            {
                throw new CompressionException($"The gzip stream is damaged: {damage.Message}");
            }

            if (read == 0)
            {
                return;
            }

            output.Advance(read);
        }
    }

    // The runtime takes the end of its input for the end of the stream, and ignores what follows a member unless that
    // is another one. So a member of our own is appended: it is read only if the input consists of whole members.
    private static bool HasWholeMembers(byte[] input, int length, int produced)
    {
        EndMember.CopyTo(input.AsSpan(length));
        using var gzip = new GZipStream(
            new MemoryStream(input, 0, length + EndMember.Length, writable: false), CompressionMode.Decompress);
        Span<byte> buffer = stackalloc byte[4096];
        try
        {
            for (int left = produced; left > 0; left -= buffer.Length)
            {
                gzip.ReadExactly(buffer[..Math.Min(left, buffer.Length)]);
            }

            int read = gzip.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            return buffer[..read].SequenceEqual(EndContent);
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException)
        {
            return false;
        }
    }
}
