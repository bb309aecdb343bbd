using System.Buffers;
using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// The output of a decoder: counts the bytes produced and enforces the limit. Requests memory in the size that a
/// decoder can fill at once, never in a size that the input claims.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct CodecOutput(IBufferWriter<byte> destination, int limit)
{
    /// <summary>The size of the spans given to a stream decoder: one LZ4 block as Kafka's clients write it.</summary>
    public const int Chunk = 64 * 1024;

    /// <summary>Bytes so far.</summary>
    public int Produced { get; private set; } = 0;

    /// <summary>Bytes that may still come.</summary>
    public readonly int Remaining => limit - Produced;

    /// <summary>
    /// Memory for the next bytes: one byte more than is allowed, so that exceeding the limit can be detected.
    /// </summary>
    public readonly Span<byte> Next()
    {
        int size = (int)Math.Min(Chunk, Remaining + 1L);
        return destination.GetSpan(size)[..size];
    }

    /// <summary>Memory for exactly this many bytes, which the caller has checked against the limit.</summary>
    public readonly Span<byte> Exactly(int size) => destination.GetSpan(Math.Max(1, size))[..size];

    public void Advance(int count)
    {
        if (count > Remaining)
        {
            throw LimitExceeded(limit);
        }

        destination.Advance(count);
        Produced += count;
    }

    public static CompressionException LimitExceeded(int limit) =>
        new($"The compressed bytes expand to more than {limit} bytes.", limitExceeded: true);
}
