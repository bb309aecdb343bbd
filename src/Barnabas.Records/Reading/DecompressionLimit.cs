using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>
/// The maximum size of a batch after decompression. Apache Kafka has no limit: 194 kB of gzip that contain 200 MB are
/// stored and delivered to every consumer. A ratio alone would refuse legitimate small batches of repetitive text, a
/// size alone legitimate large ones, so a batch is refused only if it exceeds both.
/// </summary>
/// <param name="Bytes">A batch may always have this size.</param>
/// <param name="Ratio">A batch may always have this multiple of its compressed size.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct DecompressionLimit(int Bytes, int Ratio)
{
    /// <summary>64 MiB, or 100 times the compressed size if that is more.</summary>
    public static DecompressionLimit Default => new(64 * 1024 * 1024, 100);

    // Leaves room for a decoder to exceed the limit by a little, which is how that is detected.
    private const int Largest = int.MaxValue - (2 * 1024 * 1024);

    /// <summary>
    /// As in Apache Kafka: limited only by the maximum size of an array. For batches that are stored already, because
    /// they were accepted under other settings or by Apache Kafka.
    /// </summary>
    public static DecompressionLimit Off => new(Largest, 0);

    /// <summary>This limit, raised so that a batch may always have this size.</summary>
    public DecompressionLimit AtLeast(long bytes) => this with { Bytes = (int)Math.Clamp(bytes, Bytes, int.MaxValue) };

    /// <summary>The limit for a batch of this compressed size.</summary>
    public int For(int compressedBytes) =>
        (int)Math.Min(Largest, Math.Max(Bytes, (long)compressedBytes * Ratio));
}
