using System.Text;
using Barnabas.Metadata;
using static Barnabas.Registry.Decision;

namespace Barnabas.Registry;

/// <summary>The routes. A request never changes the state; it returns the records that would.</summary>
internal static class RestApi
{
    private static readonly string[] Methods = ["GET", "POST", "PUT", "DELETE"];

    public static Decision Decide(RegistryState state, RegistryRequest request, TimeProvider time)
    {
        try
        {
            return Route(request.Method, request.Path) is { } route
                ? KeepSkipped(state, route(new ApiCall(state, request, new Deadline(time))))
                : Array.Exists(Methods, method => Route(method, request.Path) is not null)
                    ? new(RegistryResponse.Failure(RegistryError.MethodNotAllowed, "HTTP 405 Method Not Allowed"))
                    : new(RegistryResponse.Failure(RegistryError.NoSuchRoute, "HTTP 404 Not Found"));
        }
        catch (RegistryException failure)
        {
            return new(RegistryResponse.Failure(failure.Error, failure.Message));
        }
        catch (InvalidSchemaException failure)
        {
            return new(RegistryResponse.Failure(RegistryError.InvalidSchema, $"Invalid schema: {failure.Message}"));
        }
    }

    /// <summary>A malformed record may be the only copy of a schema or a setting.</summary>
    private static Decision KeepSkipped(RegistryState state, Decision decision) =>
        decision.Change?.Records.Any(state.ReplacesSkipped) == true
            ? throw new RegistryException(RegistryError.NotPermitted, $"This would replace {SkippedRecord.Advice}")
            : decision;

    private static Func<ApiCall, Decision>? Route(string method, string[] path) => (method, path) switch
    {
        ("GET" or "POST", [""]) => static _ => Respond(new JsonObject()),
        ("GET", ["contexts"]) => static call => Respond(Listings.Contexts(call)),
        ("GET", ["subjects"]) => static call => Respond(Listings.Subjects(call)),
        ("GET", ["schemas", .. var rest]) => SchemaRoute(rest),
        (_, ["subjects", var subject, .. var rest]) => SubjectRoute(method, subject, rest),
        ("POST", ["compatibility", "subjects", var subject, "versions", .. { Length: <= 1 } version]) =>
            call => Respond(CompatibilityApi.Test(call, call.Authorize(subject), version.FirstOrDefault())),
        (_, ["config" or "mode", .. { Length: <= 1 } scope]) =>
            SettingRoute(method, path[0]) is { } route
                ? call => route(new SettingsApi(call, call.Request.SubjectOf(scope.FirstOrDefault() ?? "")))
                : null,
        _ => null,
    };

    private static Func<ApiCall, Decision>? SchemaRoute(string[] path) => path switch
    {
        [] => static call => new(Listings.Schemas(call)),
        ["types"] => static _ => Respond(new JsonArray("JSON", "PROTOBUF", "AVRO")),
        ["ids", var id] => call => new(IdLookup.Get(call, id)),
        ["ids", var id, "schema"] => call => Text(call, IdLookup.Find(call, id)[0]),
        ["ids", var id, "subjects"] => call => Respond(IdLookup.Subjects(call, id)),
        ["ids", var id, "versions"] => call => Respond(IdLookup.Versions(call, id)),
        ["guids", var guid] => call => Respond(IdLookup.GetByGuid(call, guid)),
        _ => null,
    };

    private static Func<ApiCall, Decision>? SubjectRoute(string method, string subject, string[] path)
    {
        return (method, path) switch
        {
            ("POST", []) => call => Respond(call.Describe(new Candidate(call, call.Authorize(subject)).LookUp())),
            ("POST", ["versions"]) =>
                call => new Registration(call, call.Authorize(subject, AccessOperation.Write)).Decide(),
            ("DELETE", []) => call => Deletion.OfSubject(call, call.Authorize(subject, AccessOperation.Delete)),
            ("DELETE", ["versions", var version]) =>
                call => Deletion.OfVersion(call, call.Authorize(subject, AccessOperation.Delete), version),
            ("GET", ["metadata"]) => call => Respond(Listings.LatestWithMetadata(call, call.Authorize(subject))),
            ("GET", ["versions"]) => call => Respond(Listings.Versions(call, call.Authorize(subject))),
            ("GET", ["versions", _]) => call => Respond(call.Describe(Find(call))),
            ("GET", ["versions", _, "schema"]) => call => Text(call, Find(call)),
            ("GET", ["versions", _, "referencedby"]) => call => Respond(Listings.Referrers(call, Find(call))),
            _ => null,
        };

        SchemaVersion Find(ApiCall call) => call.AuthorizeVersion(subject, path[1]);
    }

    private static Func<SettingsApi, Decision>? SettingRoute(string method, string kind) => (method, kind) switch
    {
        ("GET", "config") => static api => api.GetConfig(),
        ("PUT", "config") => static api => api.PutConfig(),
        ("DELETE", "config") => static api => api.DeleteConfig(),
        ("GET", _) => static api => api.GetMode(),
        ("PUT", _) => static api => api.PutMode(),
        ("DELETE", _) => static api => api.DeleteMode(),
        _ => null,
    };

    private static Decision Text(ApiCall call, SchemaVersion version) =>
        new(new RegistryResponse(200, Encoding.UTF8.GetBytes(call.ContentOf(version).Text)));
}
