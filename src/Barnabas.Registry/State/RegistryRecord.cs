namespace Barnabas.Registry;

/// <summary>A record of <c>_schemas</c>. The order of the fields in a key matters to compaction.</summary>
/// <param name="Value">Null for a tombstone.</param>
internal sealed record RegistryRecord(byte[] Key, byte[]? Value)
{
    public const string SchemaType = "SCHEMA";
    public const string ConfigType = "CONFIG";
    public const string ModeType = "MODE";
    public const string DeleteSubjectType = "DELETE_SUBJECT";
    public const string NoopType = "NOOP";

    /// <summary>The subject in the key of a <see cref="Marker"/>.</summary>
    public const string MarkerSubject = "__barnabas";

    public static RegistryRecord Schema(VersionKey key, int id, SchemaContent content, Guid guid)
    {
        string subject = key.Subject.ToString();
        JsonObject value = new() { ["subject"] = subject, ["version"] = key.Version, ["id"] = id };
        if (guid != content.ComputeGuid())
        {
            value["guid"] = guid.ToString();
        }

        content.AddTo(value)["deleted"] = false;
        if (content.Type == SchemaContent.Avro)
        {
            value.Remove("schemaType");
        }

        JsonObject recordKey =
            new() { ["keytype"] = SchemaType, ["subject"] = subject, ["version"] = key.Version, ["magic"] = 1 };
        return new(recordKey.ToBytes(), value.ToBytes());
    }

    public static RegistryRecord OfSubject(string type, Subject subject, JsonObject? value)
    {
        string? name = subject.ToString() is { Length: > 0 } text ? text : null;
        JsonObject key = new() { ["keytype"] = type, ["subject"] = name, ["magic"] = 0 };
        return new(key.ToBytes(), value?.ToBytes());
    }

    public static RegistryRecord Context(string context) => new(
        new JsonObject { ["keytype"] = "CONTEXT", ["tenant"] = "default", ["context"] = context, ["magic"] = 0 }
            .ToBytes(),
        new JsonObject { ["tenant"] = "default", ["context"] = context }.ToBytes());

    /// <summary>Ends each batch. It keeps the ids of deleted schemas from being used again.</summary>
    /// <param name="versions">How many all contexts have after the batch.</param>
    /// <param name="digest">That of all other keys after the batch, so that a reader notices lost records.</param>
    /// <param name="offset">Its own, unless another program writes first.</param>
    /// <param name="write">Unique, so that a writer recognizes its batch.</param>
    public static RegistryRecord Marker(
        string context, int maxId, int versions, string? digest, long offset, string write)
    {
        JsonObject value = new() { ["maxId"] = maxId, ["versions"] = versions, ["digest"] = digest };
        (value["offset"], value["write"]) = (offset, write);
        return MarkerTombstone(context) with { Value = value.ToBytes() };
    }

    public static RegistryRecord MarkerTombstone(string context) =>
        OfSubject(NoopType, new Subject(context, MarkerSubject), value: null);

    public static IEnumerable<RegistryRecord> Tombstones(byte[][]? keys) =>
        keys?.Select(static key => new RegistryRecord(key, null)) ?? [];
}
