using System.Buffers.Binary;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Tiering;

/// <summary>Manifests and broker states: a version, little-endian fields, and a CRC-32C of both.</summary>
internal static class BackupFormat
{
    private const byte Version = 1;

    public static byte[] Encode(Action<BinaryWriter> write)
    {
        using MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes);
        writer.Write(Version);
        write(writer);
        writer.Write(Crc32C.Compute(bytes.GetBuffer().AsSpan(0, (int)bytes.Length)));
        return bytes.ToArray();
    }

    public static T Decode<T>(byte[] bytes, string name, Func<BinaryReader, T> read)
    {
        int size = bytes.Length - sizeof(uint);
        if (size < 1
            || Crc32C.Compute(bytes.AsSpan(0, size)) != BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(size)))
        {
            throw new StoreException(StoreError.Damaged, $"{name} does not match its checksum.");
        }

        try
        {
            using BinaryReader reader = new(new MemoryStream(bytes, 0, size));
            return reader.ReadByte() == Version ? read(reader) : throw new FormatException();
        }
        catch (Exception failure) when (failure is IOException or FormatException)
        {
            throw new StoreException(StoreError.Unsupported, $"{name} is malformed, or from a later release.", failure);
        }
    }

    public static void WriteList<T>(this BinaryWriter writer, IReadOnlyCollection<T> items, Action<T> write)
    {
        writer.Write(items.Count);
        foreach (T item in items)
        {
            write(item);
        }
    }

    public static List<T> ReadList<T>(this BinaryReader reader, Func<T> read)
    {
        List<T> items = [];
        for (int left = ReadCount(reader); left > 0; left--)
        {
            items.Add(read());
        }

        return items;
    }

    public static void WriteBlob(this BinaryWriter writer, ReadOnlySpan<byte> bytes)
    {
        writer.Write(bytes.Length);
        writer.Write(bytes);
    }

    public static byte[] ReadBlob(this BinaryReader reader) => reader.ReadBytes(ReadCount(reader));

    public static void WriteMap(this BinaryWriter writer, IReadOnlyDictionary<string, string> map) =>
        writer.WriteList([.. map.OrderBy(static entry => entry.Key, StringComparer.Ordinal)], entry =>
        {
            writer.Write(entry.Key);
            writer.Write(entry.Value);
        });

    public static Dictionary<string, string> ReadMap(this BinaryReader reader) =>
        reader.ReadList(() => (reader.ReadString(), reader.ReadString())).ToDictionary();

    /// <summary>For fields that were added later. They are at the end, where earlier readers ignore them.</summary>
    public static bool HasMore(this BinaryReader reader) => reader.BaseStream.Position < reader.BaseStream.Length;

    public static void WriteId(this BinaryWriter writer, Uuid id)
    {
        writer.Write(id.MostSignificant);
        writer.Write(id.LeastSignificant);
    }

    public static Uuid ReadId(this BinaryReader reader) => new(reader.ReadInt64(), reader.ReadInt64());

    public static Offset ReadOffset(this BinaryReader reader) => new(reader.ReadInt64());

    public static void WriteRecords(this BinaryWriter writer, IReadOnlyCollection<MessageAndVersion> records) =>
        writer.WriteList(records, record => writer.WriteBlob(MetadataRecordCodec.ToBytes(record)));

    public static List<MessageAndVersion> ReadRecords(this BinaryReader reader) => reader.ReadList(() =>
        MetadataRecordCodec.TryRead(reader.ReadBlob(), out MessageAndVersion record) == RecordDecoding.Ok
            ? record
            : throw new FormatException());

    private static int ReadCount(BinaryReader reader) =>
        reader.ReadInt32() is >= 0 and int count && count <= reader.BaseStream.Length - reader.BaseStream.Position
            ? count
            : throw new FormatException();
}
