using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>A value with headers, as stored by <see cref="Stores.SessionWithHeaders{TKey, TValue}"/>.</summary>
/// <param name="Value">The value.</param>
/// <param name="Headers">The headers in order; never null.</param>
public readonly record struct ValueAndHeaders<TValue>(TValue Value, IReadOnlyList<RecordHeader> Headers)
{
    /// <summary>Whether the values and their headers are equal.</summary>
    public bool Equals(ValueAndHeaders<TValue> other) =>
        EqualityComparer<TValue>.Default.Equals(Value, other.Value) && RowHeaders.AreEqual(Headers, other.Headers);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Value, Headers.Count);
}
