namespace Barnabas.Schemas.Tests;

internal static class Samples
{
    /// <summary>Apostrophes stand for quotation marks, and a .proto file is proto3 unless it says otherwise.</summary>
    public static ParsedSchema Parse(SchemaFormat format, string text, params SchemaImport[] imports) =>
        ParsedSchema.Parse(
            format,
            (format == SchemaFormat.Protobuf && !text.Contains("syntax") && !text.Contains("edition")
                ? "syntax = 'proto3';" + text
                : text).Replace('\'', '"'),
            imports);

    public static RecordCodec Codec(SchemaFormat format, string text) =>
        RecordCodec.Of(new(format, text.Replace('\'', '"'), []), static _ => throw new KeyNotFoundException());
}
