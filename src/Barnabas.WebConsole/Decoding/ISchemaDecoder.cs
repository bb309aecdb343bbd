using System.Text.Json;

namespace Barnabas.WebConsole;

/// <summary>Converts the records of one schema to JSON. Thread-safe.</summary>
internal interface ISchemaDecoder
{
    /// <param name="data">What follows the id of the schema.</param>
    /// <exception cref="FormatException">The data does not fit the schema, or exceeds a limit.</exception>
    void Decode(ReadOnlySpan<byte> data, Utf8JsonWriter json);
}
