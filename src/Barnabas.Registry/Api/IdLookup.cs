using System.Collections.Immutable;

namespace Barnabas.Registry;

/// <summary>Finds schemas by id. A client may read a schema if it may see one of its subjects.</summary>
internal static class IdLookup
{
    /// <summary>Null unless the request is the lookup of a known id. From any thread.</summary>
    public static RegistryResponse? TryFromMemory(RegistryState state, RegistryRequest request)
    {
        if (request is not { Method: "GET", Path: ["schemas", "ids", var text] } || !int.TryParse(text, out int id)
            || request.Flag("fetchMaxId"))
        {
            return null;
        }

        ApiCall call = new(state, request);
        Subject hint = HintOf(request);
        ImmutableList<SchemaVersion> all = state.WithId(hint.Context, id);
        SchemaVersion? version = all is [var first, ..] && Fits(first) ? first : all.Find(Fits);
        // A descriptor is made from the references, which only the mailbox may read.
        byte[]? body = version is null ? null
            : IsSerialized(request) ? version.SerializedResponse
            : version.Response ??= Describe(call, version).ToBytes();
        return body is null ? null : new RegistryResponse(200, body);

        bool Fits(SchemaVersion stored) => (hint.Name == "" || stored.Subject == hint) && call.CanSee(stored.Subject);
    }

    public static RegistryResponse Get(ApiCall call, string id)
    {
        SchemaVersion version = Find(call, id)[0];
        JsonObject json = Describe(call, version);
        if (IsSerialized(call.Request))
        {
            version.SerializedResponse = json.ToBytes();
        }

        if (call.Request.Flag("fetchMaxId"))
        {
            json["maxId"] = call.State.MaxId(version.Subject.Context);
        }

        return RegistryResponse.Ok(json);
    }

    /// <summary>The request's context comes first: elsewhere, the same references name other schemas.</summary>
    public static JsonObject GetByGuid(ApiCall call, string text)
    {
        IReadOnlyList<SchemaVersion> all =
            Guid.TryParse(text, out Guid guid) ? call.State.Index.Find(guid.ToString(), call.CheckDeadline) : [];
        string context = HintOf(call.Request).Context;
        return Describe(call, Visible(call, all, text).MinBy(version => version.Subject.Context != context)!);
    }

    public static JsonArray Subjects(ApiCall call, string id) =>
        call.Request.Page(Listed(call, id).Select(static version => version.Subject.ToString()).Distinct()).ToJson();

    public static JsonArray Versions(ApiCall call, string id) => call.Request.Page(Listed(call, id))
        .Select(static version =>
            new JsonObject { ["subject"] = version.Subject.ToString(), ["version"] = version.Version })
        .ToJson();

    /// <summary>Never empty. The parameter <c>subject</c> selects the context, and its versions come first.</summary>
    public static List<SchemaVersion> Find(ApiCall call, string text)
    {
        Subject hint = HintOf(call.Request);
        if (!int.TryParse(text, out int id))
        {
            return Visible(call, [], text);
        }

        // Other contexts come last, so that their users cannot change what an id of the default context means.
        IReadOnlyList<SchemaVersion> found = call.State.WithId(hint.Context, id);
        if (found is [] && hint is { Context: Subject.DefaultContext, Name: not "" })
        {
            found = call.State.Contexts.Order(StringComparer.Ordinal).Select(context => call.State.WithId(context, id))
                .FirstOrDefault(versions => versions.Exists(version => version.Subject.Name == hint.Name)) ?? [];
        }

        return [.. Visible(call, found, text).OrderBy(version => version.Subject != hint)];
    }

    private static Subject HintOf(RegistryRequest request) => request.SubjectOf(request.Parameter("subject") ?? "");

    private static bool IsSerialized(RegistryRequest request) => request.Parameter("format") == "serialized";

    private static JsonObject Describe(ApiCall call, SchemaVersion version)
    {
        JsonObject json = new() { ["guid"] = version.ReadGuid().ToString() };
        if (version.Subject.Context != Subject.DefaultContext)
        {
            // The request may not have named the context, and the client needs it for the references.
            json["subject"] = version.Subject.ToString();
        }

        return call.ContentOf(version).AddTo(json);
    }

    private static IEnumerable<SchemaVersion> Listed(ApiCall call, string id) => Find(call, id)
        .Where(version => !version.IsDeleted || call.WithDeleted)
        .OrderBy(static version => version.Subject.Name, StringComparer.Ordinal)
        .ThenBy(static version => version.Version);

    private static List<SchemaVersion> Visible(ApiCall call, IReadOnlyList<SchemaVersion> versions, string id) =>
        versions is [] ? throw new RegistryException(RegistryError.SchemaNotFound, $"Schema {id} not found")
        : versions.Where(version => call.CanSee(version.Subject)).ToList() is [_, ..] visible ? visible
        : throw new RegistryException(
            RegistryError.Forbidden, $"Schema {id} needs the permission Describe on the topic of one of its subjects.");
}
