namespace Barnabas.Registry;

/// <summary>What the check of a record needs of its schema. It does not change.</summary>
/// <param name="Subjects">The subjects in the default context that have it, and their aliases.</param>
internal sealed record KnownSchema(HashSet<string> Subjects)
{
    /// <summary>Null if no topic has needed it yet, or if there is a <see cref="Problem"/>.</summary>
    public RecordCodec? Codec { get; init; }

    /// <summary>Why the schema cannot be parsed.</summary>
    public string? Problem { get; init; }

    /// <summary>By subject, other schemas to which a former registry gave this id. Usually null.</summary>
    public Dictionary<string, KnownSchema>? Duplicates { get; init; }
}
