using System.Text;

namespace Barnabas.Schemas;

/// <summary>A message in Protobuf's binary encoding, as a list of numbered values.</summary>
internal sealed class WireMessage
{
    public const int Varint = 0;
    public const int Fixed64 = 1;
    public const int Delimited = 2;
    public const int Fixed32 = 5;

    public List<Value> Values { get; } = [];

    public static WireMessage Parse(ReadOnlyMemory<byte> bytes)
    {
        WireMessage message = new();
        while (!bytes.IsEmpty)
        {
            ulong tag = ReadVarint(ref bytes);
            message.Values.Add(
                tag is >= 8 and <= uint.MaxValue ? Read((int)(tag >> 3), (int)(tag & 7), ref bytes) : throw Damaged());
        }

        return message;
    }

    /// <summary>The values of a repeated field, packed or not.</summary>
    public static List<Value> Unpack(IEnumerable<Value> values, int wireType)
    {
        List<Value> items = [];
        foreach (Value value in values)
        {
            if (value.WireType == wireType)
            {
                items.Add(value);
                continue;
            }

            for (ReadOnlyMemory<byte> rest = value.Bytes; !rest.IsEmpty;)
            {
                items.Add(Read(value.Number, wireType, ref rest));
            }
        }

        return items;
    }

    /// <summary>Several values of a message that is not repeated count as one.</summary>
    public static WireMessage Merge(IEnumerable<Value> values)
    {
        WireMessage merged = new();
        merged.Values.AddRange(values.SelectMany(static value => Parse(value.Bytes).Values));
        return merged;
    }

    public static InvalidSchemaException Damaged() => new("it is neither a .proto file nor a valid descriptor");

    public IEnumerable<Value> All(int number) => Values.Where(value => value.Number == number);

    public int? Integer(int number) => (int?)All(number).LastOrDefault()?.Bits;

    public IEnumerable<string> Texts(int number) =>
        All(number).Select(static value => Encoding.UTF8.GetString(value.Bytes.Span));

    public string? Text(int number) => Texts(number).LastOrDefault();

    public byte[]? Bytes(int number) => All(number).LastOrDefault()?.Bytes.ToArray();

    public IEnumerable<WireMessage> Children(int number) => All(number).Select(static value => Parse(value.Bytes));

    /// <summary>Like the other overloads, it adds nothing for null.</summary>
    public WireMessage Add(int number, int? value) =>
        value is { } bits ? Add(new Value(number, Varint, (ulong)(long)bits, default)) : this;

    public WireMessage Add(int number, string? text) =>
        text is null ? this : Add(new Value(number, Delimited, 0, Encoding.UTF8.GetBytes(text)));

    public WireMessage Add(int number, byte[]? bytes) =>
        bytes is null ? this : Add(new Value(number, Delimited, 0, bytes));

    public WireMessage Add(int number, WireMessage? child) =>
        child is null ? this : Add(new Value(number, Delimited, 0, child.ToBytes()));

    public WireMessage Add(int number, IEnumerable<WireMessage> children) =>
        children.Aggregate(this, (message, child) => message.Add(number, child));

    public WireMessage Add(int number, IEnumerable<string> texts) =>
        texts.Aggregate(this, (message, text) => message.Add(number, text));

    public WireMessage Add(Value value)
    {
        Values.Add(value);
        return this;
    }

    /// <param name="withTags">False for the content of a packed field.</param>
    public byte[] ToBytes(bool withTags = true)
    {
        using MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes);
        foreach (Value value in Values)
        {
            if (withTags)
            {
                writer.Write7BitEncodedInt((value.Number << 3) | value.WireType);
            }

            switch (value.WireType)
            {
                case Varint:
                    writer.Write7BitEncodedInt64((long)value.Bits);
                    break;
                case Fixed64:
                    writer.Write(value.Bits);
                    break;
                case Fixed32:
                    writer.Write((uint)value.Bits);
                    break;
                default:
                    writer.Write7BitEncodedInt(value.Bytes.Length);
                    writer.Write(value.Bytes.Span);
                    break;
            }
        }

        return bytes.ToArray();
    }

    private static Value Read(int number, int wireType, ref ReadOnlyMemory<byte> bytes) => wireType switch
    {
        Varint => new(number, wireType, ReadVarint(ref bytes), default),
        Fixed64 => new(number, wireType, BitConverter.ToUInt64(Take(sizeof(long), ref bytes).Span), default),
        Fixed32 => new(number, wireType, BitConverter.ToUInt32(Take(sizeof(int), ref bytes).Span), default),
        Delimited => new(number, wireType, 0, Take(ReadVarint(ref bytes), ref bytes)),
        _ => throw Damaged(),
    };

    private static ulong ReadVarint(ref ReadOnlyMemory<byte> bytes)
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = Take(1, ref bytes).Span[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw Damaged();
    }

    private static ReadOnlyMemory<byte> Take(ulong count, ref ReadOnlyMemory<byte> bytes)
    {
        ReadOnlyMemory<byte> taken = count <= (ulong)bytes.Length ? bytes[..(int)count] : throw Damaged();
        bytes = bytes[taken.Length..];
        return taken;
    }

    internal sealed record Value(int Number, int WireType, ulong Bits, ReadOnlyMemory<byte> Bytes);
}
