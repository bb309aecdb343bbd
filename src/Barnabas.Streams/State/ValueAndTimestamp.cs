using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>A value with its timestamp, as stored by tables and windowed aggregations.</summary>
/// <param name="Value">The value.</param>
/// <param name="TimestampMs">
/// The latest timestamp of the records that contributed to the value, in milliseconds since the Unix epoch.
/// </param>
public readonly record struct ValueAndTimestamp<TValue>(TValue Value, long TimestampMs)
{
    private readonly IReadOnlyList<RecordHeader>? _headers;

    /// <summary>
    /// The headers stored with the value; never null. Only some stores keep them, such as
    /// <see cref="Stores.TimestampedKeyValueWithHeaders{TKey, TValue}"/>. As in Java, tables store their own rows
    /// without headers.
    /// </summary>
    public IReadOnlyList<RecordHeader> Headers
    {
        get => _headers ?? [];
        init => _headers = value.Count == 0 ? null : value;
    }

    /// <summary>Whether the values, their timestamps and their headers are equal.</summary>
    public bool Equals(ValueAndTimestamp<TValue> other) =>
        TimestampMs == other.TimestampMs
        && EqualityComparer<TValue>.Default.Equals(Value, other.Value)
        && RowHeaders.AreEqual(Headers, other.Headers);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Value, TimestampMs, Headers.Count);
}
