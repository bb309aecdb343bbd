namespace Barnabas.WebConsole;

/// <summary>A key, a value or the value of a header, as text.</summary>
/// <param name="Size">Of the stored bytes.</param>
internal sealed record Payload(string Format, string Text, int Size, bool Truncated)
{
    public int? SchemaId { get; init; }

    /// <summary>Why the bytes could not be decoded, or why their decoding is ambiguous.</summary>
    public string? Error { get; init; }
}
