using System.Collections.Concurrent;

namespace Barnabas.Registry;

/// <summary>
/// The schemas that records have named, as they were in one state. It can lack later registrations, so it proves only
/// that a record is valid. <see cref="Resolve"/> runs on the registry's mailbox, the rest on any thread.
/// </summary>
internal sealed class KnownSchemas(RegistryState state)
{
    /// <summary>About the characters of all texts and names.</summary>
    private const long SizeMax = 16 << 20;
    private const int EntrySize = 200;

    private readonly int _revocations = state.Revocations;
    private readonly ConcurrentDictionary<SchemaTag, KnownSchema> _schemas = new();
    private long _size;

    public IReadOnlyDictionary<SchemaTag, KnownSchema> Schemas => _schemas;

    public bool IsFull => _size > SizeMax;

    /// <summary>True if all that is in here still holds.</summary>
    public bool HoldsIn(RegistryState current) => current == state && current.Revocations == _revocations;

    /// <summary>Looks the tags up in the present state. Unknown ones are left out.</summary>
    /// <param name="parses">The codecs are needed.</param>
    public Dictionary<SchemaTag, KnownSchema> Resolve(IEnumerable<SchemaTag> tags, bool parses, Deadline deadline)
    {
        ILookup<Subject, string> aliases = state.Configs.Stored
            .Where(
                static entry => entry.Key.Context == Subject.DefaultContext && entry.Value.Value["alias"] is not null)
            .ToLookup(static entry => Subject.Parse($"{entry.Value.Value["alias"]}"), static entry => entry.Key.Name);
        Dictionary<SchemaTag, KnownSchema> found = [];
        foreach (SchemaTag tag in tags)
        {
            deadline.ThrowIfExpired();
            IEnumerable<SchemaVersion> all = tag.Uuid is { } guid
                ? state.Index.Find(guid.ToString(), deadline.ThrowIfExpired)
                : state.WithId(Subject.DefaultContext, tag.Id);
            List<SchemaVersion> versions =
                [.. all.Where(static version => version.Subject.Context == Subject.DefaultContext)];
            if (versions is [])
            {
                continue;
            }

            KnownSchema? before = _schemas.GetValueOrDefault(tag);
            HashSet<string> subjects =
                [.. versions.SelectMany(version => aliases[version.Subject].Append(version.Subject.Name))];
            KnownSchema schema = before is not null && before.Subjects.SetEquals(subjects) ? before : new(subjects);
            _size += EntrySize * (subjects.Count - (before?.Subjects.Count ?? 0L));
            found[tag] = _schemas[tag] = parses && schema is { Codec: null, Problem: null }
                ? Parse(schema, versions[0], deadline) with { Duplicates = ParseDuplicates(schema, versions, deadline) }
                : schema;
        }

        return found;
    }

    /// <summary>Deserializers name the subject when they look an id up, and get the schema that it has.</summary>
    private Dictionary<string, KnownSchema>? ParseDuplicates(
        KnownSchema schema, List<SchemaVersion> versions, Deadline deadline)
    {
        SchemaContent winner = versions[0].ReadContent();
        Dictionary<string, KnownSchema>? duplicates = null;
        foreach (SchemaVersion version in versions.DistinctBy(static version => version.Subject).Skip(1))
        {
            deadline.ThrowIfExpired();
            if (!DataContract.AreIdentical(version.ReadContent(), winner))
            {
                (duplicates ??= [])[version.Subject.Name] = Parse(schema, version, deadline);
            }
        }

        return duplicates;
    }

    private KnownSchema Parse(KnownSchema schema, SchemaVersion version, Deadline deadline)
    {
        try
        {
            return schema with
            {
                Codec = RecordCodec.Of(
                    Read(version.Key),
                    reference => Read(new VersionKey(Subject.Parse(reference.Subject), reference.Version)),
                    new WorkBudget { Checkpoint = deadline.ThrowIfExpired }),
            };
        }
        catch (InvalidSchemaException failure)
        {
            return schema with { Problem = failure.Message };
        }
    }

    private StoredSchema Read(VersionKey key)
    {
        SchemaContent content = state.Find(key)?.ReadContent()
            ?? throw new InvalidSchemaException($"it has a reference to {key}, which does not exist");
        _size += content.Text.Length;
        return new StoredSchema(content.Format, content.Text, Array.ConvertAll(content.References, reference =>
            new StoredSchema.Reference(
                reference.Name, $"{reference.KeyIn(key.Subject.Context).Subject}", reference.Version)));
    }
}
