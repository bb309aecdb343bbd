using System.Text;

namespace Barnabas.Tiering;

/// <summary>The name that the three objects of a segment share.</summary>
internal static class AivenNames
{
    private const int PrefixTag = 1;
    private const int NameTag = 2;

    public static string Of(StoredSegment segment, string prefix)
    {
        string name = $"{segment.Topic}-{segment.Partition.TopicId}/{segment.Partition.Partition}"
            + $"/{segment.StartOffset:D20}-{segment.Id}";
        if (segment.CustomMetadata.IsEmpty)
        {
            return prefix + name;
        }

        // Tagged fields, as in Kafka's protocol.
        using BinaryReader fields = new(new MemoryStream(segment.CustomMetadata.ToArray()));
        try
        {
            for (int left = fields.Read7BitEncodedInt(); left > 0; left--)
            {
                int tag = fields.Read7BitEncodedInt();
                int size = fields.Read7BitEncodedInt();
                ReadOnlySpan<byte> value = segment.CustomMetadata.Span.Slice((int)fields.BaseStream.Position, size);
                fields.BaseStream.Position += size;
                prefix = tag == PrefixTag ? CompactString(value) : prefix;
                name = tag == NameTag ? CompactString(value) : name;
            }

            return prefix + name;
        }
        catch (Exception failure) when (failure is IOException or FormatException or ArgumentException)
        {
            throw new StoreException(StoreError.Damaged, $"The custom metadata of {name} is malformed.", failure);
        }
    }

    // The text follows the last byte of its length.
    private static string CompactString(ReadOnlySpan<byte> field) =>
        Encoding.UTF8.GetString(field[(field.IndexOfAnyInRange((byte)0, (byte)0x7f) + 1)..]);
}
