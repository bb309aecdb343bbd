using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;

namespace Barnabas.Registry;

/// <summary>
/// The result of replaying <c>_schemas</c>. Only <see cref="WithId"/> and <see cref="Revocations"/> are thread-safe.
/// </summary>
internal sealed class RegistryState
{
    private readonly Dictionary<Subject, SortedList<int, SchemaVersion>> _subjects = [];
    private readonly ConcurrentDictionary<IdKey, ImmutableList<SchemaVersion>> _ids = new();
    private readonly Dictionary<VersionKey, HashSet<SchemaVersion>> _referrers = [];
    private readonly Dictionary<string, int> _maxIds = [];
    private readonly HashSet<string> _usedContexts = [];

    /// <summary>By the record's key in base64, until another record with that key follows.</summary>
    private readonly Dictionary<string, SkippedRecord> _skipped = [];

    /// <summary>The versions that the keys of skipped records name.</summary>
    private readonly Dictionary<string, VersionKey> _skippedVersions = [];
    private int _revocations;
    private int _versionCount;

    /// <summary>What the last record says, if it is a marker whose count applies; otherwise 0.</summary>
    private int _markedVersions;

    public RegistryState() => Index = new SchemaIndex(Find);

    public SchemaIndex Index { get; }

    public TopicDigest Digest { get; } = new();

    /// <summary>Grows whenever an id may have stopped being valid under a subject, or changed its meaning.</summary>
    public int Revocations => Volatile.Read(ref _revocations);

    public RegistrySettings Configs { get; } = new(RegistryRecord.ConfigType);

    public RegistrySettings Modes { get; } = new(RegistryRecord.ModeType);

    /// <summary>Those with a version, deleted or not.</summary>
    public IEnumerable<Subject> Subjects => _subjects.Keys;

    /// <summary>Those that have ever had a schema or reserved ids.</summary>
    public IEnumerable<string> Contexts => _maxIds.Keys;

    /// <summary>Deleted or not, and malformed ones too, since compaction may leave only these of a version.</summary>
    public int VersionCount => _versionCount + _skippedVersions.Values.Distinct().Count(key => Find(key) is null);

    /// <summary>How many versions fewer there are than the last writer had.</summary>
    public int MissingVersions => Math.Max(0, _markedVersions - VersionCount);

    public IEnumerable<SkippedRecord> Skipped => _skipped.Values;

    /// <summary>True if compaction would remove a malformed record in favor of this one.</summary>
    public bool ReplacesSkipped(RegistryRecord record) => _skipped.ContainsKey(Convert.ToBase64String(record.Key));

    public bool HasHadSchemas(string context) => _usedContexts.Contains(context);

    public int MaxId(string context) => _maxIds.GetValueOrDefault(context);

    public void ReserveIdsOf(RegistryState other)
    {
        foreach ((string context, int id) in other._maxIds)
        {
            Reserve(context, id);
        }
    }

    /// <summary>In ascending order.</summary>
    public List<SchemaVersion> VersionsOf(Subject subject, bool withDeleted) =>
        [.. _subjects.GetValueOrDefault(subject)?.Values.Where(version => withDeleted || !version.IsDeleted) ?? []];

    public SchemaVersion? Find(VersionKey key) =>
        _subjects.GetValueOrDefault(key.Subject)?.GetValueOrDefault(key.Version);

    /// <summary>The most recently written first.</summary>
    public ImmutableList<SchemaVersion> WithId(string context, int id) =>
        _ids.GetValueOrDefault(new IdKey(context, id)) ?? [];

    public IEnumerable<SchemaVersion> ReferrersOf(VersionKey key) => _referrers.GetValueOrDefault(key) ?? [];

    /// <summary>Records of unknown types have no effect.</summary>
    /// <exception cref="RegistryException">The record is malformed, and is now in <see cref="Skipped"/>.</exception>
    public void Replay(RegistryRecord record, long offset = -1)
    {
        _markedVersions = 0;
        Digest.Add(record, offset);
        bool replaces = _skipped.Count > 0 && _skipped.Remove(Convert.ToBase64String(record.Key));
        if (replaces)
        {
            _skippedVersions.Remove(Convert.ToBase64String(record.Key));
        }

        try
        {
            Apply(record, offset);
        }
        catch (RegistryException) when (record.Value is not null)
        {
            SkippedRecord skipped = SkippedRecord.Guess(record.Key, record.Value);
            _skipped[Convert.ToBase64String(record.Key)] = skipped;
            Reserve(skipped.Key?.Subject.Context ?? Subject.DefaultContext, skipped.Id);
            if (SkippedRecord.Guess(record.Key, []).Key is { Version: > 0 } named)
            {
                _skippedVersions[Convert.ToBase64String(record.Key)] = named;
            }

            throw;
        }
        catch (RegistryException) when (replaces)
        {
            // The tombstone of a malformed key has done its work.
        }
    }

    private static int Required(JsonObject json, string name) =>
        json.Integer(name) ?? throw new RegistryException(RegistryError.Store, $"\"{name}\" is missing.");

    private static byte[][] WithKey(byte[][]? known, byte[] key) =>
        known is null ? [key] : [.. known.Where(other => !other.AsSpan().SequenceEqual(key)), key];

    private static void ReplaySetting(RegistrySettings settings, Subject scope, RegistryRecord record)
    {
        if (record.Value is null)
        {
            settings.Stored.Remove(scope);
            return;
        }

        settings.Stored[scope] = new StoredSetting(
            JsonFields.Parse(record.Value), WithKey(settings.Stored.GetValueOrDefault(scope)?.RecordKeys, record.Key));
    }

    private void Apply(RegistryRecord record, long offset)
    {
        if (PlainSchemaRecord.TryRead(record) is { } plain)
        {
            Reserve(plain.Key.Subject.Context, plain.Id);
            Put(plain.Key, plain.Id, record, references: [], plain.IsDeleted);
            return;
        }

        JsonObject key = JsonFields.Parse(record.Key);
        Subject subject = Subject.Parse(key.Text("subject") ?? "");
        switch (key.Text("keytype") ?? throw new RegistryException(RegistryError.Store, "\"keytype\" is missing."))
        {
            case RegistryRecord.SchemaType:
                ReplaySchema(new VersionKey(subject, Required(key, "version")), record);
                break;
            case RegistryRecord.ConfigType:
                // It may end an alias.
                Interlocked.Increment(ref _revocations);
                ReplaySetting(Configs, subject, record);
                break;
            case RegistryRecord.ModeType:
                ReplaySetting(Modes, subject, record);
                break;
            case RegistryRecord.DeleteSubjectType when record.Value is not null:
                int last = Required(JsonFields.Parse(record.Value), "version");
                VersionsOf(subject, withDeleted: false).ForEach(version => version.IsDeleted = version.Version <= last);
                break;
            case RegistryRecord.NoopType when record.Value is not null && subject.Name == RegistryRecord.MarkerSubject:
                ReplayMarker(subject.Context, record, offset);
                break;
            case RegistryRecord.NoopType when record.Value is null && subject.Name == "" && key["magic"] is null:
                // The operator gives up what is missing. Confluent's registry writes it with a magic at each start.
                Digest.Mark(offset, differs: false);
                break;
        }
    }

    private void ReplayMarker(string context, RegistryRecord record, long offset)
    {
        JsonObject marker = JsonFields.Parse(record.Value!);
        Reserve(context, Required(marker, "maxId"));
        // At another offset it follows records that its writer had not read, such as a tombstone.
        if (marker["offset"]?.ToString() == offset.ToString(CultureInfo.InvariantCulture))
        {
            _markedVersions = marker.Integer("versions") ?? 0;
            bool differs = marker.Text("digest") is { } digest
                ? digest != Digest.After([record with { Value = null }])
                : MissingVersions > 0;
            Digest.Mark(offset, differs);
        }
    }

    private void ReplaySchema(VersionKey key, RegistryRecord record)
    {
        if (record.Value is not null)
        {
            JsonObject value = JsonFields.Parse(record.Value);
            int id = Required(value, "id");
            Reserve(key.Subject.Context, id);
            VersionKey[] references = Array.ConvertAll(
                SchemaContent.Read(value).References, reference => reference.KeyIn(key.Subject.Context));
            Put(key, id, record, references, value.Flag("deleted") ?? false);
        }
        else if (Find(key) is { } former)
        {
            Remove(former);
            RefreshReferrers(key);
        }
    }

    private void Put(VersionKey key, int id, RegistryRecord record, VersionKey[] references, bool isDeleted)
    {
        SchemaVersion? former = Find(key);
        if (former is not null)
        {
            Remove(former);
        }

        Add(new SchemaVersion(key, id, record.Value!, references)
        {
            RecordKeys = WithKey(former?.RecordKeys, record.Key),
            IsDeleted = isDeleted,
        });
    }

    private void Reserve(string context, int id)
    {
        if (id > MaxId(context))
        {
            _maxIds[context] = id;
        }
    }

    private void Add(SchemaVersion version)
    {
        if (!_subjects.TryGetValue(version.Subject, out SortedList<int, SchemaVersion>? versions))
        {
            _subjects[version.Subject] = versions = new(capacity: 1);
        }

        versions[version.Version] = version;
        _versionCount++;
        string context = version.Subject.Context;
        _usedContexts.Add(context);
        ImmutableList<SchemaVersion> earlier = WithId(context, version.Id);
        if (!earlier.IsEmpty)
        {
            // Another registry may have given the id to a different schema, which then wins.
            Interlocked.Increment(ref _revocations);
        }

        _ids[new IdKey(context, version.Id)] = earlier.Insert(0, version);
        foreach (VersionKey target in version.References)
        {
            _referrers.TryAdd(target, []);
            _referrers[target].Add(version);
        }

        Index.Add(version);
        RefreshReferrers(version.Key);
    }

    /// <summary>In the records of another registry, a reference can arrive late, change or disappear.</summary>
    private void RefreshReferrers(VersionKey changed)
    {
        if (!_referrers.ContainsKey(changed))
        {
            return;
        }

        Interlocked.Increment(ref _revocations);
        HashSet<SchemaVersion> seen = [];
        for (Queue<VersionKey> open = new([changed]); open.Count > 0;)
        {
            foreach (SchemaVersion referrer in ReferrersOf(open.Dequeue()).Where(seen.Add))
            {
                Index.Refresh(referrer);
                referrer.SerializedResponse = null;
                open.Enqueue(referrer.Key);
            }
        }
    }

    private void Remove(SchemaVersion version)
    {
        Interlocked.Increment(ref _revocations);
        _versionCount--;
        SortedList<int, SchemaVersion> versions = _subjects[version.Subject];
        if (versions.Remove(version.Version) && versions.Count == 0)
        {
            _subjects.Remove(version.Subject);
        }

        IdKey id = new(version.Subject.Context, version.Id);
        if ((_ids[id] = _ids[id].Remove(version)).IsEmpty)
        {
            _ids.TryRemove(id, out _);
        }

        foreach (VersionKey target in version.References.Distinct())
        {
            if (_referrers[target].Remove(version) && _referrers[target].Count == 0)
            {
                _referrers.Remove(target);
            }
        }

        Index.Remove(version);
    }

    private readonly record struct IdKey(string Context, int Id);
}
