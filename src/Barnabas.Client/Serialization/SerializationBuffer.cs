using System.Buffers;

namespace Barnabas.Client;

/// <summary>Receives what the serializers of one record write.</summary>
internal sealed class SerializationBuffer(int capacity)
{
    public ArrayBufferWriter<byte> Bytes { get; } = new(capacity);

    /// <summary>The headers that serializers have added.</summary>
    public List<RecordHeader> Headers { get; } = [];

    /// <summary>The headers of the record with those that serializers have added.</summary>
    public IReadOnlyList<RecordHeader>? With(IReadOnlyList<RecordHeader>? headers) =>
        Headers.Count == 0 ? headers : [.. headers ?? [], .. Headers];

    public void Clear()
    {
        Bytes.ResetWrittenCount();
        Headers.Clear();
    }
}
