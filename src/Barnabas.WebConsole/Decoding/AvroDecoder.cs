using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Barnabas.WebConsole;

/// <summary>
/// Converts Avro to JSON. A union is shown as its value, bytes as base64, a decimal as a number. Apache's library
/// cannot do this in a native binary: it needs Newtonsoft.Json and reflection.
/// </summary>
internal sealed class AvroDecoder : ISchemaDecoder
{
    private readonly AvroType _root = new("null");

    /// <param name="schemas">The referenced schemas, then the schema of the records.</param>
    public AvroDecoder(IEnumerable<string> schemas)
    {
        Dictionary<string, AvroType> named = new(StringComparer.Ordinal);
        foreach (string text in schemas)
        {
            using JsonDocument schema = JsonDocument.Parse(text);
            _root = AvroType.Parse(schema.RootElement, "", named);
        }
    }

    public void Decode(ReadOnlySpan<byte> data, Utf8JsonWriter json)
    {
        if (_root.Kind == "bytes")
        {
            // Serializers write bytes at the top level without their length.
            WriteBytes(_root, data, json);
            return;
        }

        BinaryInput input = new(data);
        Copy(_root, ref input, json);
        if (!input.Rest.IsEmpty)
        {
            throw new FormatException($"{input.Rest.Length} bytes are left over");
        }
    }

    private static void Copy(AvroType type, ref BinaryInput input, Utf8JsonWriter json)
    {
        BinaryInput.CheckLimits(json);
        switch (type.Kind)
        {
            case "null":
                json.WriteNullValue();
                break;
            case "boolean":
                json.WriteBooleanValue(input.Bytes(1)[0] != 0);
                break;
            case "int" or "long":
                json.WriteNumberValue(input.ZigZag());
                break;
            case "float":
                input.CopyFloat(json);
                break;
            case "double":
                input.CopyDouble(json);
                break;
            case "string":
                BinaryInput.WriteText(json, input.Bytes(input.ZigZag()));
                break;
            case "bytes" or "fixed":
                WriteBytes(type, input.Bytes(type.Kind == "fixed" ? type.FixedSize : input.ZigZag()), json);
                break;
            case "enum":
                json.WriteStringValue(Pick(type.Names, input.ZigZag()));
                break;
            case "union":
                Copy(Pick(type.Children, input.ZigZag()), ref input, json);
                break;
            case "array":
                json.WriteStartArray();
                CopyBlocks(type, ref input, json);
                json.WriteEndArray();
                break;
            case "map":
                json.WriteStartObject();
                CopyBlocks(type, ref input, json);
                json.WriteEndObject();
                break;
            default:
                json.WriteStartObject();
                for (int field = 0; field < type.Names.Count; field++)
                {
                    json.WritePropertyName(type.Names[field]);
                    Copy(type.Children[field], ref input, json);
                }

                json.WriteEndObject();
                break;
        }
    }

    private static void CopyBlocks(AvroType type, ref BinaryInput input, Utf8JsonWriter json)
    {
        for (long count = input.ZigZag(); count != 0; count = input.ZigZag())
        {
            if (count < 0)
            {
                // The size of the block in bytes follows.
                count = -count;
                input.ZigZag();
            }

            for (; count > 0; count--)
            {
                if (type.Kind == "map")
                {
                    json.WritePropertyName(Encoding.UTF8.GetString(input.Bytes(input.ZigZag())));
                }

                Copy(type.Children[0], ref input, json);
            }
        }
    }

    private static void WriteBytes(AvroType type, ReadOnlySpan<byte> bytes, Utf8JsonWriter json)
    {
        const int Int128Bytes = 16;
        if (type.Scale is not { } scale || bytes.Length is 0 or > Int128Bytes)
        {
            json.WriteBase64StringValue(bytes);
            return;
        }

        Span<byte> wide = stackalloc byte[Int128Bytes];
        wide.Fill(bytes[0] < 0x80 ? (byte)0 : byte.MaxValue);
        bytes.CopyTo(wide[^bytes.Length..]);
        Int128 unscaled = BinaryPrimitives.ReadInt128BigEndian(wide);
        string digits = unscaled.ToString(CultureInfo.InvariantCulture).TrimStart('-').PadLeft(scale + 1, '0');
        json.WriteRawValue(
            (unscaled < 0 ? "-" : "") + (scale == 0 ? digits : digits.Insert(digits.Length - scale, ".")));
    }

    private static T Pick<T>(List<T> choices, long index) => (ulong)index < (ulong)choices.Count
        ? choices[(int)index]
        : throw new FormatException($"{index} is not one of {choices.Count} choices");
}
