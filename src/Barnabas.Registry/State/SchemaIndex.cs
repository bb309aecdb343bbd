namespace Barnabas.Registry;

/// <summary>
/// Finds versions by their content. That takes parsing them, so it is built after the topic has been read: in slices,
/// or at once when it is needed.
/// </summary>
internal sealed class SchemaIndex(Func<VersionKey, SchemaVersion?> find)
{
    private const int TimeoutsMax = 3;

    private readonly Queue<SchemaVersion> _pending = new();

    /// <summary>By fingerprint, and by GUID.</summary>
    private readonly Dictionary<string, List<SchemaVersion>> _versions = [];

    public bool IsComplete => _pending.Count == 0;

    public void Add(SchemaVersion version) => _pending.Enqueue(version);

    public void Remove(SchemaVersion version)
    {
        foreach (string key in version.IsIndexed ? KeysOf(version) : [])
        {
            if (_versions.TryGetValue(key, out List<SchemaVersion>? equal) && equal.Remove(version) && equal is [])
            {
                _versions.Remove(key);
            }
        }
    }

    /// <summary>One of its direct or indirect references has changed, so it is parsed again.</summary>
    public void Refresh(SchemaVersion version)
    {
        if (version.IsIndexed)
        {
            Remove(version);
            Add(version);
        }

        (version.IsIndexed, version.Fingerprint, version.IndexTimeouts) = (false, null, 0);
    }

    /// <param name="checkpoint">May throw to cancel; then the version stays the next one.</param>
    public void IndexNext(Action checkpoint)
    {
        SchemaVersion version = _pending.Peek();
        if (find(version.Key) == version)
        {
            FingerprintOf(version, checkpoint);
            foreach (string key in KeysOf(version))
            {
                _versions.TryAdd(key, new(capacity: 1));
                _versions[key].Add(version);
            }

            version.IsIndexed = true;
        }

        _pending.Dequeue();
    }

    /// <summary>
    /// The next version has taken too long, and goes last. One pause of the process must not change its identity, so
    /// only after several attempts is it identified by its text, and returned.
    /// </summary>
    public SchemaVersion? Postpone()
    {
        SchemaVersion version = _pending.Dequeue();
        _pending.Enqueue(version);
        if (++version.IndexTimeouts < TimeoutsMax)
        {
            return null;
        }

        SchemaContent content = version.ReadContent();
        version.Fingerprint = content.Fingerprint(version.Subject.Context, parsed: null);
        return version;
    }

    /// <param name="checkpoint">May throw to cancel; what was indexed until then is kept.</param>
    public IReadOnlyList<SchemaVersion> Find(string fingerprintOrGuid, Action checkpoint)
    {
        while (!IsComplete)
        {
            checkpoint();
            IndexNext(checkpoint);
        }

        return _versions.GetValueOrDefault(fingerprintOrGuid) ?? [];
    }

    /// <summary>A schema that another registry accepted and our parser refuses is identified by its text.</summary>
    public string FingerprintOf(SchemaVersion version, Action checkpoint)
    {
        if (version.Fingerprint is null)
        {
            (SchemaContent content, string context) = (version.ReadContent(), version.Subject.Context);
            try
            {
                ParsedSchema parsed = new SchemaLoader(find, checkpoint).Parse(content, context);
                version.Fingerprint = content.Fingerprint(context, parsed);
            }
            catch (InvalidSchemaException)
            {
                version.Fingerprint = content.Fingerprint(context, parsed: null);
            }
        }

        return version.Fingerprint;
    }

    private static string[] KeysOf(SchemaVersion version) => [version.Fingerprint!, version.ReadGuid().ToString()];
}
