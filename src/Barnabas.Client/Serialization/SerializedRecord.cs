using Barnabas.Records;

namespace Barnabas.Client;

/// <summary>The serialized key and value, in a buffer that is returned on dispose.</summary>
internal readonly ref struct SerializedRecord(
    SerializationBuffers buffers,
    SerializationBuffer buffer,
    OptionalBytes key,
    OptionalBytes value,
    IReadOnlyList<RecordHeader>? headers)
{
    public OptionalBytes Key { get; } = key;

    public OptionalBytes Value { get; } = value;

    /// <summary>The headers of the record, with those that its serializers have added.</summary>
    public IReadOnlyList<RecordHeader>? Headers { get; } = headers;

    public void Dispose() => buffers.Return(buffer);
}
