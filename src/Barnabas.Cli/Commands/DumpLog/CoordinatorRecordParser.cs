using System.Globalization;
using Barnabas.Operations;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Cli;

/// <summary>
/// Formats the records of a coordinator's topic as JSON: a typed key, and a value with its version or a tombstone.
/// </summary>
internal sealed class CoordinatorRecordParser : IRecordParser
{
    private readonly CoordinatorRecordCodec _codec;

    private CoordinatorRecordParser(CoordinatorRecordCodec codec)
    {
        _codec = codec;
    }

    public static CoordinatorRecordParser ForOffsets() => new(CoordinatorRecordCodec.Group);

    public static CoordinatorRecordParser ForTransactions() => new(CoordinatorRecordCodec.Transaction);

    public static CoordinatorRecordParser ForShareState() => new(CoordinatorRecordCodec.Share);

    public (string? Key, string? Value) Parse(Record record)
    {
        if (record.Key.IsNull)
        {
            return ($"Error at offset {record.Offset.Value}, skipping. The message has no key", null);
        }

        RecordDecoding keyResult = _codec.TryReadKey(record.Key.Span, out IRecordMessage? key);
        if (keyResult != RecordDecoding.Ok || key is null)
        {
            return ($"Error at offset {record.Offset.Value}, skipping. {keyResult}", null);
        }

        string keyText = JsonText.Of(json =>
        {
            json.WriteStartObject();
            json.WriteString("type", key.RecordType.ToString(CultureInfo.InvariantCulture));
            json.WritePropertyName("data");
            key.WriteJson(json, key.HighestSupportedVersion);
            json.WriteEndObject();
        });
        if (record.Value.IsNull)
        {
            return (keyText, "<DELETE>");
        }

        RecordDecoding valueResult =
            _codec.TryReadValue(key.RecordType, record.Value.Span, out MessageAndVersion value);
        if (valueResult != RecordDecoding.Ok)
        {
            return ($"Error at offset {record.Offset.Value}, skipping. {valueResult}", null);
        }

        return (keyText, JsonText.Of(json =>
        {
            json.WriteStartObject();
            json.WriteString("version", value.Version.ToString(CultureInfo.InvariantCulture));
            json.WritePropertyName("data");
            CoordinatorRecordJson.WriteValue(json, value);
            json.WriteEndObject();
        }));
    }
}
