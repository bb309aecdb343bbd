using System.ComponentModel;

namespace Barnabas.Protocol;

/// <summary>A generated message: plain data, not thread-safe. Its codec has no state.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IMessage
{
    /// <summary>The lowest supported version.</summary>
    short LowestSupportedVersion { get; }

    /// <summary>The highest supported version.</summary>
    short HighestSupportedVersion { get; }

    /// <summary>The exact number of bytes that <see cref="Write"/> writes.</summary>
    /// <exception cref="UnsupportedVersionException">As <see cref="Write"/>.</exception>
    int Measure(short version);

    /// <summary>Encodes the message.</summary>
    /// <exception cref="UnsupportedVersionException">
    /// The version is not supported, or a field that it lacks has a value other than its default and is not ignorable.
    /// </exception>
    void Write(ref KafkaWriter writer, short version);

    /// <summary>
    /// Decodes into a new message. Fields that the version lacks keep their defaults. Malformed input does not throw
    /// but sets <see cref="KafkaReader.Failed"/>; the message must not be used then.
    /// </summary>
    void Read(ref KafkaReader reader, short version);
}
