using System.Collections.Immutable;

namespace Barnabas.Tiering;

/// <summary>Marks the segments that a restored cluster shares with its source. They are never deleted.</summary>
public static class InheritedSegments
{
    // One more tagged field of the custom metadata: tag, size and value.
    private static ReadOnlySpan<byte> Field => "\u007f\u0009inherited"u8;

    public static bool Contains(StoredSegment segment) => segment.CustomMetadata.Span.EndsWith(Field);

    public static ImmutableArray<byte> Mark(ImmutableArray<byte> customMetadata) =>
        customMetadata.IsDefaultOrEmpty ? [1, .. Field]
        : customMetadata.AsSpan().EndsWith(Field) ? customMetadata
        : [(byte)(customMetadata[0] + 1), .. customMetadata.AsSpan()[1..], .. Field];
}
