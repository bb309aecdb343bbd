using System.Buffers.Binary;

using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The identity on whose behalf a request is made.</summary>
internal sealed record KafkaPrincipal(string Type, string Name)
{
    /// <summary>The principal of a connection without authentication.</summary>
    public static KafkaPrincipal Anonymous { get; } = new("User", "ANONYMOUS");

    /// <summary>Reads what <see cref="Serialize"/> has written; null if the bytes have another format.</summary>
    public static KafkaPrincipal? Deserialize(ReadOnlyMemory<byte> bytes) =>
        bytes.Length > sizeof(short)
        && BinaryPrimitives.ReadInt16BigEndian(bytes.Span) == 0
        && MessageBytes.TryRead(bytes[sizeof(short)..], 0, out DefaultPrincipalData? data)
            ? new KafkaPrincipal(data.Type, data.Name)
            : null;

    /// <summary>The format of Apache Kafka's default principal builder: a version and then the message.</summary>
    public byte[] Serialize() => [0, 0, .. new DefaultPrincipalData { Type = Type, Name = Name }.ToBytes(0)];
}
