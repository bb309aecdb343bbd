namespace Barnabas.Registry;

/// <summary>The result of a request. If there is a change, the response is sent when that is committed.</summary>
internal sealed record Decision(RegistryResponse Response, RegistryChange? Change = null)
{
    public static Decision Respond(JsonNode body) => new(RegistryResponse.Ok(body));

    public static Decision Write(
        JsonNode body, Subject subject, string action, RegistryRecord[] records, int addedVersions = 0) => new(
        RegistryResponse.Ok(body),
        records is [] ? null : new RegistryChange(subject.Context, action, records) { AddedVersions = addedVersions });
}
