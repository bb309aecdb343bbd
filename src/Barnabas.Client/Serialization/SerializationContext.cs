namespace Barnabas.Client;

/// <summary>The record to which a key or value belongs.</summary>
/// <param name="Topic">The record's topic.</param>
/// <param name="IsKey">True for the key, false for the value.</param>
/// <param name="Headers">The record's headers.</param>
public readonly record struct SerializationContext(string Topic, bool IsKey, IReadOnlyList<RecordHeader> Headers)
{
    /// <summary>
    /// Serializers add headers to the record here. Null if no record is being written, as in deserializers and for the
    /// stores of streams applications.
    /// </summary>
    public ICollection<RecordHeader>? AddedHeaders { get; init; }
}
