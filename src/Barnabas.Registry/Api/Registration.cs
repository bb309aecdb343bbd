namespace Barnabas.Registry;

/// <summary>Decides whether a schema becomes a new version, and with which id.</summary>
internal sealed class Registration(ApiCall call, Subject subject)
{
    private readonly RegistryState _state = call.State;
    private readonly Candidate _candidate = new(call, subject);

    // Clients send 0 or -1 for "none".
    private readonly int? _id = call.Body.Integer("id") is > 0 and var id ? id : null;
    private readonly int? _version = call.Body.Integer("version") is > 0 and var version ? version : null;

    public Decision Decide()
    {
        List<SchemaVersion> live = _state.VersionsOf(subject, withDeleted: false);
        // In every mode, so that producers which register their schema at each start keep working.
        if (_candidate.FindIn(live.FindAll(stored =>
            (_id ?? stored.Id) == stored.Id && (_version ?? stored.Version) == stored.Version)) is { } existing)
        {
            if (_id.HasValue)
            {
                KeptGuid(existing);
            }

            return Decision.Respond(InSentForm(call.Describe(existing)));
        }

        subject.Validate();
        if (subject.Name == "" || subject.Context == Subject.GlobalContext)
        {
            throw new RegistryException(RegistryError.InvalidSubject, $"'{subject}' cannot have schemas.");
        }

        call.RequireWritable(subject);
        bool imports = call.ModeOf(subject) == ApiCall.Import;
        if (imports != _id.HasValue)
        {
            throw NotPermitted(imports
                ? $"Subject {subject} is in import mode, where a schema needs an id."
                : $"Subject {subject} is not in import mode, so the id cannot be chosen.");
        }

        _candidate.RequireValid();
        return _id is { } id ? Import(id) : Add(live);
    }

    private static RegistryException NotPermitted(string message) => new(RegistryError.NotPermitted, message);

    private static int Next(int highest, string what) =>
        highest < int.MaxValue ? highest + 1 : throw NotPermitted($"The highest possible {what} is in use.");

    /// <summary>Python's client caches this response for its deserializers, which read only descriptors.</summary>
    private JsonObject InSentForm(JsonObject response)
    {
        if (_candidate.Sent.IsDescriptor)
        {
            response["schema"] = _candidate.Sent.Text;
        }

        return response;
    }

    private int NextVersion() => Next(
        _state.Skipped.Select(skipped => skipped.Key is { } key && key.Subject == subject ? key.Version : 0)
            .Append(_state.VersionsOf(subject, withDeleted: true).LastOrDefault()?.Version ?? 0).Max(),
        "version");

    private Decision Add(List<SchemaVersion> live)
    {
        int version = NextVersion();
        if ((_version ?? version) != version)
        {
            throw new InvalidSchemaException($"the next version is {version}, not {_version}");
        }

        if (_candidate.ProblemsWith(live) is [_, ..] problems)
        {
            throw new RegistryException(
                RegistryError.Incompatible,
                $"The schema is incompatible with an earlier schema for subject \"{subject}\": "
                + string.Join("; ", problems));
        }

        SchemaVersion? same = _state.Index.Find(_candidate.Fingerprint, call.CheckDeadline)
            .DistinctBy(static other => other.Id)
            .FirstOrDefault(other => IsFreeOrSame(other.Id, _candidate.Content) && !_candidate.IsRenumberedBy(other));
        if (same is not null)
        {
            return Store(version, same.Id, same.ReadContent(), same.ReadGuid());
        }

        Guid guid = FirstFree(_candidate.ComputeGuid(), _candidate.Content);
        return Store(version, Next(_state.MaxId(subject.Context), "id"), _candidate.Content, guid);
    }

    /// <summary>The text is kept as the other registry has it, and compatibility is not checked.</summary>
    private Decision Import(int id)
    {
        call.RequireAdministrator();
        _candidate.RequireNoAliasedReference();
        VersionKey key = new(subject, _version ?? NextVersion());
        SchemaContent content = _candidate.Sent;
        if (!IsFreeOrSame(id, content))
        {
            throw NotPermitted($"The id {id} belongs to another schema.");
        }

        SchemaVersion? taken = _state.Find(key);
        if (taken is not null && taken.Id != id)
        {
            throw NotPermitted($"There is a {taken.Key} already, with the id {taken.Id}.");
        }

        bool isNewId = _state.WithId(subject.Context, id).IsEmpty;
        if (_state.Skipped.Any(skipped =>
            skipped.Key == key || (isNewId && skipped.Id == id && skipped.Key?.Subject.Context == subject.Context)))
        {
            throw NotPermitted($"The id or the version is that of {SkippedRecord.Advice}");
        }

        return Store(key.Version, id, content, taken is null ? ImportedGuid(content) : KeptGuid(taken));
    }

    private Guid? SentGuid() =>
        call.Body.Text("guid") is not { Length: > 0 } text ? null
        : Guid.TryParse(text, out Guid guid) ? guid
        : throw new RegistryException(RegistryError.BadRequest, "\"guid\" must be a UUID.");

    /// <summary>Records may name the version by its GUID or by the sent one, but it can have only one.</summary>
    private Guid KeptGuid(SchemaVersion version)
    {
        Guid own = version.ReadGuid();
        return SentGuid() is { } sent && sent != own
            ? throw NotPermitted($"There is a {version.Key} already, with the GUID {own} instead of {sent}.")
            : own;
    }

    private Guid ImportedGuid(SchemaContent content) =>
        SentGuid() is not { } guid ? FirstFree(content.ComputeGuid(), content)
        : IsFreeOrSame(guid, content) ? guid
        : throw NotPermitted($"The GUID {guid} belongs to another schema.");

    /// <summary>A schema of another registry can have any GUID, and MD5 sums can be made to collide.</summary>
    private Guid FirstFree(Guid guid, SchemaContent content)
    {
        while (!IsFreeOrSame(guid, content))
        {
            guid = content.ComputeGuid(guid, Guid.AllBitsSet);
        }

        return guid;
    }

    /// <summary>Equal schemas in different contexts share their GUID.</summary>
    private bool IsFreeOrSame(Guid guid, SchemaContent content)
    {
        call.CheckDeadline();
        return _state.Index.Find(guid.ToString(), call.CheckDeadline)
            .DistinctBy(static owner => (owner.Subject.Context, owner.Id))
            .All(owner => DataContract.AreIdentical(owner.ReadContent(), content) || IsSame(owner, content));
    }

    /// <summary>
    /// An id that another registry gave to several schemas means the last one, and in a subject that subject's own.
    /// </summary>
    private bool IsFreeOrSame(int id, SchemaContent content) => _state.WithId(subject.Context, id)
        .Where((owner, index) => index == 0 || owner.Subject == subject)
        .All(owner => IsSame(owner, content));

    private bool IsSame(SchemaVersion owner, SchemaContent content)
    {
        call.CheckDeadline();
        return _state.Index.FingerprintOf(owner, call.CheckDeadline) == _candidate.Fingerprint
            && DataContract.AreEqual(owner.ReadContent(), content) && !_candidate.IsRenumberedBy(owner);
    }

    private Decision Store(int version, int id, SchemaContent content, Guid guid)
    {
        VersionKey key = new(subject, version);
        if (content.Text != _candidate.Sent.Text)
        {
            // Printing may have taken it over a limit, and then nothing could be compared with it.
            new SchemaLoader(_state.Find).Parse(content, subject.Context);
        }

        RegistryRecord record = RegistryRecord.Schema(key, id, content, guid);
        bool opensContext = subject.Context != Subject.DefaultContext && !_state.HasHadSchemas(subject.Context);
        return Decision.Write(
            InSentForm(ApiCall.Describe(key, id, guid, content)),
            subject,
            $"registered {key} with id {id}",
            opensContext ? [RegistryRecord.Context(subject.Context), record] : [record],
            addedVersions: _state.Find(key) is null ? 1 : 0);
    }
}
