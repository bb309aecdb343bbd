using Barnabas.Records;

namespace Barnabas.Client;

/// <summary>
/// The bytes of a key or a value to send; null and empty differ. Arrays and memory are converted to it: a null array
/// is null, while a <c>ReadOnlyMemory&lt;byte&gt;?</c> would take it for an empty one.
/// </summary>
public readonly record struct RecordBytes
{
    private readonly bool _isPresent;

    /// <summary>Wraps bytes without copying them, for example those of a consumed record; null for null.</summary>
    public RecordBytes(ReadOnlyMemory<byte>? bytes)
    {
        _isPresent = bytes.HasValue;
        Memory = bytes.GetValueOrDefault();
    }

    /// <summary>Wraps an array without copying it; null for null.</summary>
    public RecordBytes(byte[]? bytes)
    {
        _isPresent = bytes is not null;
        Memory = bytes;
    }

    /// <summary>True for null, as opposed to empty.</summary>
    public bool IsNull => !_isPresent;

    /// <summary>The bytes; empty if null.</summary>
    public ReadOnlyMemory<byte> Memory { get; }

    internal OptionalBytes Optional => _isPresent ? Memory.Span : OptionalBytes.Null;

    /// <summary>Wraps an array without copying it; null for null.</summary>
    public static implicit operator RecordBytes(byte[]? bytes) => new(bytes);

    /// <summary>Wraps bytes without copying them.</summary>
    public static implicit operator RecordBytes(ReadOnlyMemory<byte> bytes) => new(bytes);

    /// <summary>Wraps bytes without copying them.</summary>
    public static implicit operator RecordBytes(Memory<byte> bytes) => new((ReadOnlyMemory<byte>)bytes);

    // There can be no conversion in the other direction: beside that from an array, "Key = null" would be ambiguous.

    /// <summary>The bytes; null for null.</summary>
    [Obsolete("Use IsNull and Memory.")]
    public static implicit operator ReadOnlyMemory<byte>?(RecordBytes bytes) =>
        bytes.IsNull ? default(ReadOnlyMemory<byte>?) : bytes.Memory;
}
