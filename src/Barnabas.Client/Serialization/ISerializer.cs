using System.Buffers;

namespace Barnabas.Client;

/// <summary>Serializes keys or values. Called from any thread, so implementations must be thread-safe.</summary>
public interface ISerializer<in T>
{
    /// <summary>Writes the serialized value to <paramref name="destination"/>.</summary>
    /// <param name="value">The value; never null. A null key is sent as no key, and null values are rejected.</param>
    /// <param name="destination">The buffer to write to; valid only during the call.</param>
    /// <param name="context">
    /// The topic and headers of the record. Others can be added to <see cref="SerializationContext.AddedHeaders"/>.
    /// </param>
    void Serialize(T value, IBufferWriter<byte> destination, in SerializationContext context);
}
