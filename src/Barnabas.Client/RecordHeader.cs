using System.Runtime.CompilerServices;
using System.Text;

namespace Barnabas.Client;

/// <summary>
/// A record header (KIP-82): a key, which may occur more than once in a record, and a value, which may be null.
/// </summary>
public readonly record struct RecordHeader(string Key, ReadOnlyMemory<byte>? Value)
{
    /// <summary>Creates a header with an array as its value; null for null.</summary>
    public RecordHeader(string key, byte[]? value)
        : this(key, value is null ? null : new ReadOnlyMemory<byte>?(value))
    {
    }

    /// <summary>Creates a header with a text in UTF-8 as its value; null for null.</summary>
    // The literal null fits both arrays and texts.
    [OverloadResolutionPriority(-1)]
    public RecordHeader(string key, string? text)
        : this(key, text is null ? null : Encoding.UTF8.GetBytes(text))
    {
    }
}
