using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Barnabas.WebConsole;

/// <summary>Reads what Avro and Protobuf have in common; throws <see cref="FormatException"/> at the end.</summary>
internal ref struct BinaryInput(ReadOnlySpan<byte> data)
{
    private const int DepthMax = 64;

    /// <summary>A few bytes of Avro can announce any number of empty values.</summary>
    private const int JsonBytesMax = 8 << 20;

    public ReadOnlySpan<byte> Rest { get; private set; } = data;

    public ulong Varint()
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte next = Bytes(1)[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw new FormatException("a number is too long");
    }

    public long ZigZag() => Varint() is var value ? (long)(value >> 1) ^ -(long)(value & 1) : 0;

    public uint Fixed32() => BinaryPrimitives.ReadUInt32LittleEndian(Bytes(sizeof(uint)));

    public ulong Fixed64() => BinaryPrimitives.ReadUInt64LittleEndian(Bytes(sizeof(ulong)));

    public ReadOnlySpan<byte> Bytes(long count)
    {
        ReadOnlySpan<byte> bytes =
            (ulong)count <= (ulong)Rest.Length ? Rest[..(int)count] : throw new FormatException("it ends too early");
        Rest = Rest[bytes.Length..];
        return bytes;
    }

    public static void CheckLimits(Utf8JsonWriter json)
    {
        if (json.CurrentDepth > DepthMax || json.BytesCommitted + json.BytesPending > JsonBytesMax)
        {
            throw new FormatException("it is too large or too deeply nested to be shown");
        }
    }

    /// <summary>Invalid UTF-8 becomes replacement characters.</summary>
    public static void WriteText(Utf8JsonWriter json, ReadOnlySpan<byte> text) =>
        json.WriteStringValue(Encoding.UTF8.GetString(text));

    public void CopyFloat(Utf8JsonWriter json) => WriteReal(json, BitConverter.UInt32BitsToSingle(Fixed32()));

    public void CopyDouble(Utf8JsonWriter json) => WriteReal(json, BitConverter.UInt64BitsToDouble(Fixed64()));

    // JSON has no numbers for NaN and the infinities.
    private static void WriteReal<T>(Utf8JsonWriter json, T number)
        where T : System.Numerics.IFloatingPoint<T>
    {
        string text = number.ToString(null, CultureInfo.InvariantCulture);
        json.WriteRawValue(T.IsFinite(number) ? text : $"\"{text}\"", skipInputValidation: true);
    }
}
