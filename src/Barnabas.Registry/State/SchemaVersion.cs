namespace Barnabas.Registry;

/// <summary>A version of a subject. It keeps the bytes of its record, so that unknown fields survive.</summary>
internal sealed class SchemaVersion(VersionKey key, int id, byte[] value, VersionKey[] references)
{
    public VersionKey Key => key;

    public Subject Subject => key.Subject;

    public int Version => key.Version;

    public int Id => id;

    /// <summary>Of the record's value, in bytes.</summary>
    public int Size => value.Length;

    public VersionKey[] References => references;

    /// <summary>All spellings of the record's key. Compaction compares bytes, so each needs a tombstone.</summary>
    public required byte[][] RecordKeys { get; init; }

    public bool IsDeleted { get; set; }

    /// <summary>Set by <see cref="SchemaIndex"/>.</summary>
    public string? Fingerprint { get; set; }

    /// <summary>It has left the queue of <see cref="SchemaIndex"/>.</summary>
    public bool IsIndexed { get; set; }

    /// <summary>How often <see cref="SchemaIndex"/> has run out of time for it.</summary>
    public int IndexTimeouts { get; set; }

    /// <summary>The cached body of the response to a lookup by id. From any thread.</summary>
    public byte[]? Response { get; set; }

    /// <summary>The same with <c>format=serialized</c>.</summary>
    public byte[]? SerializedResponse { get; set; }

    public JsonObject ReadValue() => JsonFields.Parse(value);

    public SchemaContent ReadContent() => SchemaContent.Read(ReadValue());

    public Guid ReadGuid() => ReadValue() is var json && Guid.TryParse(json["guid"]?.ToString(), out Guid stored)
        ? stored
        : SchemaContent.Read(json).ComputeGuid();
}
