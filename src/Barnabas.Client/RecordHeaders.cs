using System.Text;

namespace Barnabas.Client;

/// <summary>Finds headers of a record by their key.</summary>
public static class RecordHeaders
{
    /// <summary>
    /// The value of the last header with this key; null if there is none, or if its value is null.
    /// </summary>
    public static ReadOnlyMemory<byte>? LastValue(this IReadOnlyList<RecordHeader> headers, string key)
    {
        ArgumentNullException.ThrowIfNull(headers);
        for (int i = headers.Count - 1; i >= 0; i--)
        {
            if (headers[i].Key == key)
            {
                return headers[i].Value;
            }
        }

        return null;
    }

    /// <summary>Like <see cref="LastValue"/>, for a text in UTF-8.</summary>
    public static string? LastText(this IReadOnlyList<RecordHeader> headers, string key) =>
        headers.LastValue(key) is { } value ? Encoding.UTF8.GetString(value.Span) : null;
}
