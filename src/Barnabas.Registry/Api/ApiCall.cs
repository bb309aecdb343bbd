using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Registry;

/// <summary>A request with the state that it is decided on, and the checks that all routes share.</summary>
internal sealed class ApiCall(RegistryState state, RegistryRequest request, Deadline? deadline = null)
{
    public const string ReadWrite = "READWRITE";
    public const string ReadOnly = "READONLY";
    public const string ReadOnlyOverride = "READONLY_OVERRIDE";
    public const string Import = "IMPORT";

    public RegistryState State => state;

    public RegistryRequest Request => request;

    public JsonObject Body => field ??= request.Body is [] ? [] : JsonFields.ParseBody(request.Body);

    /// <summary>Soft-deleted versions are included.</summary>
    public bool WithDeleted => request.Flag("deleted") || request.Flag("deletedOnly");

    public void CheckDeadline() => deadline?.ThrowIfExpired();

    /// <summary>The subject of a path, or the one that it is an alias of. Both need the permission.</summary>
    public Subject Authorize(string name, AccessOperation operation = AccessOperation.Describe)
    {
        Subject subject = request.SubjectOf(name);
        Require(subject, operation);
        if (AliasOf(subject) is { } alias)
        {
            if (operation == AccessOperation.Delete && state.VersionsOf(subject, withDeleted: true) is not [])
            {
                throw new RegistryException(
                    RegistryError.NotPermitted,
                    $"{subject} has versions, and is also an alias of {alias}. Remove the alias to delete them.");
            }

            subject = Subject.Parse(alias, subject.Context);
            Require(subject, operation);
        }

        return subject;
    }

    /// <summary>
    /// The version of a path. Clients fetch references this way, so an alias does not hide a referenced version.
    /// </summary>
    public SchemaVersion AuthorizeVersion(string name, string version)
    {
        Subject subject = request.SubjectOf(name);
        bool isKept = AliasOf(subject) is not null && ParseVersion(version) is { } number
            && state.Find(new VersionKey(subject, number)) is { } own && state.ReferrersOf(own.Key).Any();
        if (isKept)
        {
            Require(subject, AccessOperation.Describe);
        }

        return VersionOf(isKept ? subject : Authorize(name), version, WithDeleted);
    }

    /// <summary>The subject that this one is an alias of, or null.</summary>
    public string? AliasOf(Subject subject) =>
        state.Configs.Own(subject)?.Text("alias") is { Length: > 0 } alias ? alias : null;

    public bool CanSee(Subject subject) =>
        request.IsAllowed(Permission.Topic(AccessOperation.Describe), subject.Resource, loggedAs: null);

    public void Require(Subject subject, AccessOperation operation)
    {
        ApiKey loggedAs = operation switch
        {
            AccessOperation.Describe => ApiKey.Metadata,
            AccessOperation.Write => ApiKey.Produce,
            AccessOperation.Delete => ApiKey.DeleteRecords,
            _ => ApiKey.AlterConfigs,
        };
        if (!request.IsAllowed(Permission.Topic(operation), subject.Resource, loggedAs))
        {
            throw new RegistryException(
                RegistryError.Forbidden,
                $"This needs the permission {operation} on the topic {subject.Resource}, for the subject {subject}.");
        }
    }

    /// <summary>For what affects other subjects: the settings of a context, and the choice of ids.</summary>
    public void RequireAdministrator()
    {
        Permission permission = Permission.Cluster(AccessOperation.AlterConfigs);
        if (!request.IsAllowed(permission, Permission.ClusterName, ApiKey.AlterConfigs))
        {
            throw new RegistryException(
                RegistryError.Forbidden, "This needs the permission AlterConfigs on the cluster.");
        }
    }

    public string ModeOf(Subject scope) => new[] { Subject.GlobalContext, Subject.DefaultContext, scope.Context }
        .Any(context => state.Modes.Own(new Subject(context, ""))?.Text("mode") == ReadOnlyOverride)
        ? ReadOnlyOverride
        : state.Modes.Effective(scope).Text("mode") ?? ReadWrite;

    public void RequireWritable(Subject scope)
    {
        if (ModeOf(scope) is not (ReadWrite or Import) and var mode)
        {
            throw new RegistryException(
                RegistryError.NotPermitted,
                $"{(scope.Name == "" ? "The context" : $"Subject {scope}")} is in {mode} mode.");
        }
    }

    /// <summary>Never empty.</summary>
    public List<SchemaVersion> VersionsOf(Subject subject, bool withDeleted) =>
        state.VersionsOf(subject, withDeleted) is [_, ..] versions
            ? versions
            : throw new RegistryException(RegistryError.SubjectNotFound, $"Subject '{subject}' not found.");

    public SchemaVersion VersionOf(Subject subject, string version, bool withDeleted)
    {
        int? number = ParseVersion(version);
        return VersionsOf(subject, withDeleted).FindLast(stored => number is null || stored.Version == number)
            ?? throw new RegistryException(RegistryError.VersionNotFound, $"Version {number} not found.");
    }

    /// <summary>Null for the latest.</summary>
    public static int? ParseVersion(string text) =>
        text == "-1" || text.Equals("latest", StringComparison.OrdinalIgnoreCase) ? null
        : int.TryParse(text, out int number) && number > 0 ? number
        : throw new RegistryException(
            RegistryError.InvalidVersion, $"'{text}' is not a valid version: use a positive number or \"latest\".");

    /// <summary>The content in the format that the request names.</summary>
    public SchemaContent ContentOf(SchemaVersion version)
    {
        SchemaContent content = version.ReadContent();
        return content.Type == "PROTOBUF" && request.Parameter("format") == "serialized"
            ? content with { Text = new SchemaLoader(state.Find, CheckDeadline).Load(version.Key).SerializedText }
            : content;
    }

    public JsonObject Describe(SchemaVersion version)
    {
        JsonObject json = Describe(version.Key, version.Id, version.ReadGuid(), ContentOf(version));
        if (version.IsDeleted)
        {
            json["deleted"] = true;
        }

        return json;
    }

    public static JsonObject Describe(VersionKey key, int id, Guid guid, SchemaContent content) => content.AddTo(new()
    {
        ["subject"] = key.Subject.ToString(),
        ["version"] = key.Version,
        ["id"] = id,
        ["guid"] = guid.ToString(),
    });
}
