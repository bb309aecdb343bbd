using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Converts values to their stored format, and this to the format in the changelog, which is Java's.</summary>
internal interface IValueFormat<TValue>
{
    /// <param name="headers">The headers for the serde; null for none.</param>
    byte[] Write(TValue value, IReadOnlyList<RecordHeader>? headers = null);

    /// <param name="headers">The headers for the serde; null for none.</param>
    TValue Read(ReadOnlySpan<byte> stored, IReadOnlyList<RecordHeader>? headers = null);

    /// <summary>The part of a stored value that is the value of a changelog record.</summary>
    ReadOnlyMemory<byte> ToLog(ReadOnlyMemory<byte> stored);

    /// <summary>
    /// The timestamp for the changelog record: that of the value if it has one, else <paramref name="otherwise"/>.
    /// </summary>
    long TimestampOf(ReadOnlySpan<byte> stored, long otherwise);

    /// <summary>The headers for the changelog record: those of the value.</summary>
    IReadOnlyList<RecordHeader> HeadersOf(ReadOnlySpan<byte> stored) => [];

    byte[] FromLog(byte[] logged, long timestampMs, IReadOnlyList<RecordHeader> headers);
}
