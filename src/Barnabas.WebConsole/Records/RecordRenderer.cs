using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Barnabas.Client.SchemaRegistry;
using Barnabas.Operations;
using Barnabas.Protocol;

namespace Barnabas.WebConsole;

/// <summary>Converts the records of a topic to text, in the formats that a request asks for.</summary>
/// <param name="bytesMax">A key, a value, and all headers together are each cut after this many bytes.</param>
internal sealed class RecordRenderer(ApiCall call, SchemaCatalog schemas, int bytesMax)
{
    public const int ListedBytesMax = 16 * 1024;
    public const int SingleBytesMax = 1024 * 1024;

    private readonly string _keyFormat = PayloadFormat.Of(call.Query, "keyFormat");
    private readonly string _valueFormat = PayloadFormat.Of(call.Query, "valueFormat");
    private readonly CoordinatorRecordCodec? _codec = CoordinatorRecordJson.CodecOf(call.Query.Text("topic"));

    public async Task<RecordView> RenderAsync(StoredRecord record)
    {
        call.Cancellation.ThrowIfCancellationRequested();
        (Payload? key, Payload? value) = Internal(record);
        bool isTransactional = record.Transaction != TransactionOutcome.None;
        return new RecordView(
            record.Partition,
            Exact.Of(record.Offset),
            Exact.Of(record.Timestamp),
            key ?? await RenderAsync(record.Key, _keyFormat),
            value ?? await RenderAsync(record.Value, _valueFormat),
            Headers(record),
            Exact.Of(record.ProducerId),
            isTransactional,
            record.Compression.ToString().ToLowerInvariant())
        {
            Transaction = isTransactional ? record.Transaction.ToString().ToLowerInvariant() : null,
        };
    }

    private List<RecordView.Header> Headers(StoredRecord record)
    {
        const int HeaderOverhead = 32;
        List<RecordView.Header> headers = [];
        long left = bytesMax;
        foreach ((string name, byte[]? value) in record.Headers)
        {
            left -= name.Length + HeaderOverhead;
            if (left <= 0)
            {
                headers.Add(new($"({record.Headers.Count - headers.Count} more headers are not shown)", null));
                break;
            }

            headers.Add(new(name, value is null ? null : Plain(value, "auto", (int)left)));
            left -= value?.Length ?? 0;
        }

        return headers;
    }

    private async Task<Payload?> RenderAsync(byte[]? bytes, string format)
    {
        if (bytes is null)
        {
            return null;
        }

        // Small big-endian numbers begin like a schema id, but that is never 0.
        if (format != "auto" || !schemas.HasRegistry || !WireFormat.TryReadId(bytes, out int id) || id <= 0)
        {
            return Plain(bytes, format, bytesMax);
        }

        SchemaCatalog.Lookup schema = await schemas.FindAsync(id, call.Cancellation);
        ReadOnlyMemory<byte> body = bytes.AsMemory(WireFormat.PrefixBytes);
        try
        {
            Payload payload = schema.Error is { } error ? Undecoded(bytes, error)
                : schema.Decoder is { } decoder ? Json(schema.Format, bytes, json => decoder.Decode(body.Span, json))
                : Text(schema.Format, body.Span, bytes.Length, bytesMax);
            return payload with { SchemaId = id, Error = payload.Error ?? schema.Decoder?.AmbiguityOf(body.Span) };
        }
        catch (FormatException failure)
        {
            return Undecoded(bytes, $"The record does not fit schema {id}: {failure.Message}") with { SchemaId = id };
        }
    }

    private (Payload? Key, Payload? Value) Internal(StoredRecord record)
    {
        if (_codec is null || record.Key is null
            || _codec.TryReadKey(record.Key, out IRecordMessage? key) != RecordDecoding.Ok || key is null)
        {
            return default;
        }

        return (
            _keyFormat == "auto" ? Json("internal", record.Key, json => WriteKey(json, key)) : null,
            _valueFormat == "auto" && record.Value is not null
                && _codec.TryReadValue(key.RecordType, record.Value, out MessageAndVersion value) == RecordDecoding.Ok
                ? Json("internal", record.Value, json => CoordinatorRecordJson.WriteValue(json, value))
                : null);

        static void WriteKey(Utf8JsonWriter json, IRecordMessage key)
        {
            json.WriteStartObject();
            json.WritePropertyName(key.GetType().Name);
            key.WriteJson(json, key.HighestSupportedVersion);
            json.WriteEndObject();
        }
    }

    private Payload Json(string format, byte[] stored, Action<Utf8JsonWriter> write)
    {
        // The text is escaped once more as a string of the response.
        ArrayBufferWriter<byte> text = new();
        using (Utf8JsonWriter json = new(text, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            write(json);
        }

        return Text(format, text.WrittenSpan, stored.Length, bytesMax);
    }

    private Payload Undecoded(byte[] bytes, string error) => Plain(bytes, "hex", bytesMax) with { Error = error };

    private static Payload Plain(byte[] bytes, string format, int max)
    {
        int shown = Math.Min(bytes.Length, max);
        return (format, bytes.Length) switch
        {
            ("auto", _) when IsText(bytes) => Text(IsJson(bytes) ? "json" : "text", bytes, bytes.Length, max),
            ("text", _) => Text(format, bytes, bytes.Length, max),
            ("base64", _) => new(format, Convert.ToBase64String(bytes, 0, shown), bytes.Length, shown < bytes.Length),
            ("int32", sizeof(int)) => new(format, Exact.Of(BinaryPrimitives.ReadInt32BigEndian(bytes)), 4, false),
            ("int64", sizeof(long)) => new(format, Exact.Of(BinaryPrimitives.ReadInt64BigEndian(bytes)), 8, false),
            _ => new("hex", Convert.ToHexStringLower(bytes, 0, shown), bytes.Length, shown < bytes.Length)
            {
                Error = format is "int32" or "int64" ? $"{bytes.Length} bytes are not an {format}." : null,
            },
        };
    }

    private static Payload Text(string format, ReadOnlySpan<byte> text, int size, int max)
    {
        int shown = Math.Min(text.Length, max);
        while (shown > 0 && shown < text.Length && (text[shown] & 0xC0) == 0x80)
        {
            // Do not cut within a character.
            shown--;
        }

        return new Payload(format, Encoding.UTF8.GetString(text[..shown]), size, shown < text.Length);
    }

    private static bool IsText(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) && !bytes.ContainsAnyInRange((byte)0, (byte)8)
        && !bytes.ContainsAnyInRange((byte)0x0E, (byte)0x1A);

    private static bool IsJson(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Trim(" \t\r\n"u8) is not ([(byte)'{', .., (byte)'}'] or [(byte)'[', .., (byte)']']))
        {
            return false;
        }

        try
        {
            Utf8JsonReader reader = new(bytes);
            return reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
