using Barnabas.Metadata;

namespace Barnabas.Registry;

/// <summary>The schema in the body of a request, beside the versions of its subject.</summary>
internal sealed class Candidate
{
    private readonly ApiCall _call;
    private readonly Subject _subject;
    private readonly SchemaLoader _loader;
    private readonly ParsedSchema? _parsed;
    private readonly InvalidSchemaException? _failure;
    private readonly string? _numbering;

    public Candidate(ApiCall call, Subject subject)
    {
        (_call, _subject) = (call, subject);
        _loader = new SchemaLoader(FindAuthorized, call.CheckDeadline);
        Config = call.State.Configs.Effective(subject);
        SchemaContent? latest = call.State.VersionsOf(subject, withDeleted: false).LastOrDefault()?.ReadContent();
        Sent = SchemaContent.Read(call.Body);
        if (Sent.Text == "" && (Sent.Metadata ?? Sent.RuleSet) is not null && latest is not null)
        {
            Sent = latest with { Metadata = Sent.Metadata, RuleSet = Sent.RuleSet };
        }

        Sent = Sent with { References = [.. Sent.References.Take(SchemaLoader.ReferencesMax + 1).Select(Pin)] };
        try
        {
            ParsedSchema parsed = _loader.Parse(Sent, subject.Context);
            Fingerprint = Sent.Fingerprint(subject.Context, parsed);
            _parsed = parsed;
        }
        catch (InvalidSchemaException failure)
        {
            // It can still be found, if another registry has stored it.
            Fingerprint = Sent.Fingerprint(subject.Context, parsed: null);
            _failure = failure;
        }

        // An import stores the text as it is sent.
        bool normalizes = (call.Request.Flag("normalize") || Config.Flag("normalize") == true)
            && !(call.ModeOf(subject) == ApiCall.Import && call.Body.Integer("id") > 0);
        _numbering = normalizes && _parsed is not null ? "" : _parsed?.Numbering;
        Content = DataContract.Complete(Sent, latest, Config) with
        {
            Text = (normalizes ? _parsed?.NormalizedText : _parsed?.Text) ?? Sent.Text,
        };
    }

    public JsonObject Config { get; }

    public SchemaContent Sent { get; }

    /// <summary>As a new version would have it.</summary>
    public SchemaContent Content { get; }

    public string Fingerprint { get; }

    /// <summary>They exist if the schema is valid.</summary>
    private IEnumerable<SchemaVersion> Referenced =>
        Sent.References.Select(reference => _call.State.Find(reference.KeyIn(_subject.Context))!);

    public ParsedSchema RequireValid() => _parsed ?? throw _failure!;

    public void RequireNoAliasedReference()
    {
        if (Referenced.FirstOrDefault(target => _call.AliasOf(target.Subject) is not null) is { } hidden)
        {
            throw new InvalidSchemaException(
                $"it has a reference to {hidden.Subject}, whose own versions an alias hides");
        }
    }

    /// <summary>
    /// One text can be both an Avro and a JSON schema, and one object both metadata and rules, so the sum gets a
    /// further part for the latter of each.
    /// </summary>
    public Guid ComputeGuid()
    {
        IEnumerable<Guid> parts = Referenced.Select(static target => target.ReadGuid());
        parts = Content.Format == SchemaFormat.Json ? parts.Append(Guid.Empty) : parts;
        return Content.ComputeGuid(
            Content is { Metadata: null, RuleSet: not null } ? parts.Append(Guid.AllBitsSet) : parts);
    }

    public SchemaVersion LookUp()
    {
        List<SchemaVersion> versions = _call.VersionsOf(_subject, _call.WithDeleted);
        if (FindIn(versions) is { } found)
        {
            return found;
        }

        string? cause = versions.FindLast(IsRenumberedBy) is { } other
            ? $"version {other.Version} has other message indexes, because of where the entry types of maps are"
                + (Read(other).Text.Contains("map_entry", StringComparison.Ordinal) ? "" : "; normalize=true finds it")
            : _failure?.Message;
        throw new RegistryException(
            RegistryError.SchemaNotFound, cause is null ? "Schema not found" : $"Schema not found: {cause}");
    }

    /// <summary>Metadata and rules count only if the request has them.</summary>
    public SchemaVersion? FindIn(List<SchemaVersion> versions)
    {
        List<SchemaVersion> equal = versions.FindAll(version =>
            HasFingerprint(version) && !IsRenumberedBy(version) && Read(version) is var stored
            && Matches(stored.Metadata, Sent.Metadata, Content.Metadata)
            && Matches(stored.RuleSet, Sent.RuleSet, Content.RuleSet));
        // Another registry may have given each spelling an id of its own.
        return equal.OrderBy(static version => !version.IsDeleted)
            .ThenBy(version => DataContract.AreEqual(Read(version), Content))
            .ThenBy(version => version.ReadContent().Text is var text && (text == Content.Text || text == Sent.Text))
            .LastOrDefault();

        static bool Matches(JsonObject? stored, JsonObject? sent, JsonObject? completed) =>
            sent is null || DataContract.AreEqual(stored, sent) || DataContract.AreEqual(stored, completed);
    }

    /// <summary>The version has this schema, but its readers would take the sender's messages for others.</summary>
    public bool IsRenumberedBy(SchemaVersion version)
    {
        if (_numbering is null || Sent.Format != SchemaFormat.Protobuf || !HasFingerprint(version))
        {
            return false;
        }

        SchemaContent stored = Read(version);
        bool mayHaveEntries = stored.Text.Contains("map_entry", StringComparison.Ordinal) || stored.IsDescriptor;
        return stored.Text != Content.Text
            && _numbering != (mayHaveEntries ? _loader.Parse(stored, _subject.Context).Numbering : "");
    }

    /// <summary>Why it cannot follow these versions, which are in ascending order; empty if it can.</summary>
    public IReadOnlyList<string> ProblemsWith(IEnumerable<SchemaVersion> versions)
    {
        RequireValid().RequireCompilable(_loader.Budget);
        RequireNoAliasedReference();
        if (Referenced.FirstOrDefault(static target => target.IsDeleted) is { } deleted)
        {
            throw new InvalidSchemaException($"it has a reference to {deleted.Key}, which is deleted");
        }

        if (Config.Text("compatibilityGroup") is { Length: > 0 } group)
        {
            versions = versions.Where(version =>
                DataContract.Property(Read(version), group) == DataContract.Property(Content, group));
        }

        return SchemaEvolution.Problems(
            SettingsApi.LevelOf(Config.Text("compatibilityLevel") ?? SettingsApi.DefaultLevel),
            RequireValid(),
            versions.Reverse().Select(version => (version.Version, Load(version))),
            _loader.Budget);
    }

    /// <summary>Error messages would reveal the content of a reference.</summary>
    private SchemaVersion? FindAuthorized(VersionKey key)
    {
        _call.Require(key.Subject, AccessOperation.Describe);
        return _call.State.Find(key);
    }

    private bool HasFingerprint(SchemaVersion version)
    {
        _call.CheckDeadline();
        return _call.State.Index.FingerprintOf(version, _call.CheckDeadline) == Fingerprint;
    }

    private SchemaContent Read(SchemaVersion version)
    {
        _call.CheckDeadline();
        return version.ReadContent();
    }

    private ParsedSchema Load(SchemaVersion version)
    {
        try
        {
            return HasFingerprint(version) ? RequireValid() : _loader.Load(version.Key);
        }
        catch (InvalidSchemaException failure)
        {
            throw new InvalidSchemaException($"it cannot be compared with {version.Key}: {failure.Message}");
        }
    }

    /// <summary>A reference to the latest version is stored with its number.</summary>
    private SchemaReference Pin(SchemaReference reference) => reference.Version == -1
        && _call.State.VersionsOf(reference.KeyIn(_subject.Context).Subject, withDeleted: false) is [.., var latest]
            ? reference with { Version = latest.Version }
            : reference;
}
