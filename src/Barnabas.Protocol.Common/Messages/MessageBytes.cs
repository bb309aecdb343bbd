using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Barnabas.Protocol;

/// <summary>Converts messages to and from byte arrays. For the control plane.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class MessageBytes
{
    /// <inheritdoc cref="IMessage.Write"/>
    public static byte[] ToBytes(this IMessage message, short version)
    {
        byte[] bytes = new byte[message.Measure(version)];
        KafkaWriter writer = new(bytes);
        message.Write(ref writer, version);
        return bytes;
    }

    /// <summary>
    /// Decodes a message from the start of <paramref name="bytes"/>; false if it is malformed or its version is
    /// unknown. Trailing bytes are ignored, as in Apache Kafka. <c>records</c> fields are slices of the input.
    /// </summary>
    public static bool TryRead<T>(ReadOnlyMemory<byte> bytes, short version, [NotNullWhen(true)] out T? message)
        where T : class, IMessage<T>, new()
    {
        KafkaReader reader = new(bytes);
        T read = new();
        read.Read(ref reader, version);
        message = reader.Failed ? null : read;
        return message is not null;
    }
}
