using System.Text.Json.Nodes;
using Barnabas.Schemas;

namespace Barnabas.Cli;

/// <summary>
/// Checks the references of an import to versions that it does not copy. A reference is only a name and a version, so
/// an unrelated schema with these in the target would change what the imported id means.
/// </summary>
internal sealed class OutsideReferences(RegistryConnection source, RegistryConnection target)
{
    private const string DefaultPrefix = ":.:";
    private const string Latest = "-1";

    private readonly HashSet<string> _seen = [];

    /// <param name="versions">All that are imported, with their subjects in the source.</param>
    /// <exception cref="CommandFailure">The target lacks a referenced schema, or has another in its place.</exception>
    public async Task RequireSameAsync(IReadOnlyList<(string Subject, JsonNode Json)> versions)
    {
        HashSet<(string Subject, string Version)> copied =
        [
            .. versions.SelectMany(static version => new[] { version.Json.Field("version"), Latest }
                .Select(number => (Qualified(version.Subject), number))),
        ];
        bool movesDefaultContext = target.Context is not (null or "");
        Queue<Reference> pending = new(versions
            .SelectMany(static version => ReferencesOf(version.Subject, version.Json))
            .Where(reference => !copied.Contains((reference.Subject, reference.Version))
                || (movesDefaultContext && reference.NamesDefaultContext)));
        while (pending.TryDequeue(out Reference? reference))
        {
            string path = $"{RegistryConnection.PathOf(reference.Subject)}/versions/"
                + $"{Uri.EscapeDataString(reference.Version)}?deleted=true";
            if (!_seen.Add(path))
            {
                continue;
            }

            JsonNode original = await source.FindAsync(path) ?? throw Refusal(reference, $"{source} does not have it.");
            JsonNode copy = await target.FindAsync(path)
                ?? throw Refusal(reference, $"{target} does not have it. Import its context first.");
            if (original.Field("schema") != copy.Field("schema")
                || !ReferencesOf(reference.Subject, original).SequenceEqual(ReferencesOf(reference.Subject, copy)))
            {
                throw Refusal(reference, $"{target} has another schema there, or another spelling of it.");
            }

            ReferencesOf(reference.Subject, original).ForEach(pending.Enqueue);
        }
    }

    private static string Qualified(string subject) => SubjectContext.Resolve(subject, DefaultPrefix);

    private static List<Reference> ReferencesOf(string subject, JsonNode schema) =>
    [
        .. schema["references"].Items().Select(reference => new Reference(
            subject,
            SubjectContext.Resolve(reference.Field("subject"), SubjectContext.PrefixOf(Qualified(subject))),
            reference.Field("version"),
            SubjectContext.PrefixOf(reference.Field("subject")) == DefaultPrefix)),
    ];

    private static CommandFailure Refusal(Reference reference, string problem) => new(
        $"{reference.Referrer} refers to version {reference.Version} of {reference.Subject}, "
        + $"which is outside this import, and {problem}");

    /// <param name="Subject">Always with its context.</param>
    private sealed record Reference(string Referrer, string Subject, string Version, bool NamesDefaultContext);
}
