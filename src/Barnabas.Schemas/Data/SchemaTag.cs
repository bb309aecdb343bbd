using System.Buffers.Binary;

namespace Barnabas.Schemas;

/// <summary>
/// Names the schema of a key or value: a zero byte and an id, or the byte 1 and a GUID. It comes before the data, or
/// is in a header of the record.
/// </summary>
/// <param name="Uuid">Null if the tag has an id.</param>
public readonly record struct SchemaTag(int Id, Guid? Uuid = null)
{
    public const string KeyHeader = "__key_schema_id";
    public const string ValueHeader = "__value_schema_id";

    private const int IdTagBytes = 1 + sizeof(int);
    private const int GuidTagBytes = 1 + 16;

    /// <param name="rest">What follows the tag. In a header, that belongs before the data.</param>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out SchemaTag tag, out ReadOnlySpan<byte> rest)
    {
        int size = bytes switch
        {
            [0, ..] and { Length: >= IdTagBytes } => IdTagBytes,
            [1, ..] and { Length: >= GuidTagBytes } => GuidTagBytes,
            _ => 0,
        };
        tag = size == IdTagBytes ? new(BinaryPrimitives.ReadInt32BigEndian(bytes[1..]))
            : size == GuidTagBytes ? new(0, new Guid(bytes[1..size], bigEndian: true))
            : default;
        rest = bytes[size..];
        return size > 0;
    }

    public static bool HasId(ReadOnlySpan<byte> bytes, int id) =>
        bytes is [0, ..] and { Length: >= IdTagBytes } && BinaryPrimitives.ReadInt32BigEndian(bytes[1..]) == id;

    /// <summary>The key or value that consists of this id and this data.</summary>
    public static byte[] Prepend(int id, ReadOnlySpan<byte> data)
    {
        byte[] tagged = new byte[IdTagBytes + data.Length];
        BinaryPrimitives.WriteInt32BigEndian(tagged.AsSpan(1), id);
        data.CopyTo(tagged.AsSpan(IdTagBytes));
        return tagged;
    }

    public override string ToString() => Uuid?.ToString() ?? $"{Id}";
}
