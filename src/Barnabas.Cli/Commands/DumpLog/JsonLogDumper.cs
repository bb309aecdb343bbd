using System.Text;
using System.Text.Json;
using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Cli;

/// <summary>
/// Prints a log segment or a metadata snapshot as JSON: an object on a line for each batch, with its records if
/// requested.
/// </summary>
internal sealed class JsonLogDumper(DumpSettings settings, TextWriter output)
{
    private readonly CompressionCodecs _codecs = SystemCodecs.Create();
    private readonly RecordScratch _scratch = new();

    public void Dump(string file)
    {
        using LogFileReader reader = new(file, settings.MaxBytes);
        long position = 0;
        while (reader.TryRead(position, out ReadOnlySpan<byte> bytes))
        {
            RecordBatch batch = new(bytes);
            using MemoryStream line = new();
            using (Utf8JsonWriter json = new(line, JsonText.Options))
            {
                Write(json, batch, position);
            }

            output.WriteLine(Encoding.UTF8.GetString(line.GetBuffer(), 0, (int)line.Length));
            position += bytes.Length;
        }

        if (position < reader.Length && settings.MaxBytes == int.MaxValue)
        {
            long invalid = reader.Length - position;
            output.WriteLine(JsonText.Of(json =>
            {
                json.WriteStartObject();
                json.WriteNumber("position", position);
                json.WriteNumber("invalidBytes", invalid);
                json.WriteEndObject();
            }));
        }
    }

    private void Write(Utf8JsonWriter json, RecordBatch batch, long position)
    {
        json.WriteStartObject();
        json.WriteNumber("position", position);
        json.WriteNumber("size", batch.Size);
        json.WriteNumber("magic", batch.Magic);
        if (!batch.IsLegacy)
        {
            json.WriteNumber("baseOffset", batch.BaseOffset.Value);
            json.WriteNumber("count", batch.RecordCount);
            json.WriteNumber("baseSequence", batch.BaseSequence);
            json.WriteNumber("lastSequence", batch.LastSequence);
            json.WriteNumber("producerId", batch.Producer.ProducerId);
            json.WriteNumber("producerEpoch", batch.Producer.Epoch);
            json.WriteNumber("partitionLeaderEpoch", batch.PartitionLeaderEpoch.Value);
            json.WriteBoolean("isTransactional", batch.IsTransactional);
            json.WriteBoolean("isControl", batch.IsControl);
        }

        json.WriteNumber("lastOffset", batch.LastOffset.Value);
        if (batch.DeleteHorizonMs is { } horizon)
        {
            json.WriteNumber("deleteHorizonMs", horizon);
        }

        json.WriteString("timestampType", LogDumper.TimestampName(batch));
        json.WriteNumber("maxTimestamp", batch.MaxTimestamp);
        json.WriteString("compression", LogDumper.CodecName(batch.Compression));
        json.WriteNumber("crc", batch.Crc);
        json.WriteBoolean("isValid", batch.IsCrcValid());
        if (settings.PrintsRecords)
        {
            WriteRecords(json, batch);
        }

        json.WriteEndObject();
    }

    private void WriteRecords(Utf8JsonWriter json, RecordBatch batch)
    {
        json.WriteStartArray("records");
        RecordReader reader = _scratch.Read(batch, _codecs, DecompressionLimit.Off);
        while (reader.MoveNext())
        {
            Write(json, batch, reader.Current);
        }

        json.WriteEndArray();
        if (reader.Fault != RecordFault.None)
        {
            json.WriteString("fault", reader.Fault.ToString());
        }
    }

    private void Write(Utf8JsonWriter json, RecordBatch batch, Record record)
    {
        json.WriteStartObject();
        json.WriteNumber("offset", record.Offset.Value);
        json.WriteNumber("timestamp", record.Timestamp);
        json.WriteNumber("keySize", record.Key.Length);
        json.WriteNumber("valueSize", record.Value.Length);
        if (!batch.IsLegacy)
        {
            json.WriteStartArray("headerKeys");
            foreach (RecordHeaderReader header in record.Headers)
            {
                json.WriteStringValue(header.Key);
            }

            json.WriteEndArray();
        }

        if (batch.IsControl)
        {
            json.WriteString("control", ControlRecordText.Of(record).TrimStart());
        }
        else if (settings.PrintsContents)
        {
            (string? key, string? value) = settings.Parser.Parse(record);
            Write(json, "key", key);
            Write(json, "value", value);
        }

        json.WriteEndObject();
    }

    /// <summary>The decoders of internal topics return JSON, which becomes part of the object.</summary>
    private void Write(Utf8JsonWriter json, string name, string? text)
    {
        if (settings.Parser is not PlainRecordParser && text is ['{', ..])
        {
            json.WritePropertyName(name);
            json.WriteRawValue(text);
        }
        else
        {
            json.WriteString(name, text);
        }
    }
}
