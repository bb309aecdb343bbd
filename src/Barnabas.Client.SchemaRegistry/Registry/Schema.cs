namespace Barnabas.Client.SchemaRegistry;

/// <summary>A schema in the registry.</summary>
/// <param name="Type">The schema language.</param>
/// <param name="Text">The schema text.</param>
public sealed record Schema(SchemaType Type, string Text)
{
    /// <summary>The schemas that this one references; empty if there are none.</summary>
    public IReadOnlyList<SchemaReference> References { get; init; } = [];

    /// <summary>The context prefix of the subject under which it was read; empty if it has no references.</summary>
    internal string ContextPrefix { get; init; } = "";

    /// <summary>The references with the subjects under which they are fetched.</summary>
    internal IEnumerable<SchemaReference> ResolvedReferences => References.Select(reference =>
        reference with { Subject = Schemas.SubjectContext.Resolve(reference.Subject, ContextPrefix) });
}
