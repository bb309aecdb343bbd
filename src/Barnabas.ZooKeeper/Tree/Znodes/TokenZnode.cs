using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

/// <summary><c>/delegation_token/tokens/ID</c>. The HMAC is not stored.</summary>
public sealed record TokenZnode(DelegationTokenRecord Token)
{
    public static Decoded<TokenZnode> Decode(string path, byte[]? data) => ZnodeJson.Decode(path, data, json =>
    {
        ZnodeJson.Require(json.Text("tokenId") == ZnodePaths.NameOf(path), "'tokenId' is not the name of the znode");
        int version = json.Int("version");
        ZnodeJson.Require(version is >= 1 and <= 3, "'version' is not 1, 2 or 3");
        return new TokenZnode(new DelegationTokenRecord
        {
            TokenId = json.Text("tokenId"),
            Owner = Principal(json.Text("owner")),
            Requester = Principal(json.Text(version == 3 ? "tokenRequester" : "owner")),
            Renewers = [.. json.Items("renewers").Select(static item => Principal(item.AsText("renewers")))],
            IssueTimestamp = json.Long("issueTimestamp"),
            ExpirationTimestamp = json.Long("expiryTimestamp"),
            MaxTimestamp = json.Long("maxTimestamp"),
        });
    });

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteNumber("issueTimestamp", Token.IssueTimestamp);
        json.WriteStartArray("renewers");
        foreach (string renewer in Token.Renewers)
        {
            json.WriteStringValue(EntityNames.Encode(renewer));
        }

        json.WriteEndArray();
        json.WriteString("tokenRequester", EntityNames.Encode(Token.Requester));
        json.WriteString("tokenId", Token.TokenId);
        json.WriteString("owner", EntityNames.Encode(Token.Owner));
        json.WriteNumber("expiryTimestamp", Token.ExpirationTimestamp);
        json.WriteNumber("maxTimestamp", Token.MaxTimestamp);
        json.WriteNumber("version", 3);
    });

    private static string Principal(string encoded) =>
        EntityNames.Decode(encoded) is { } principal && principal.Contains(':', StringComparison.Ordinal)
            ? principal
            : throw new FormatException("a principal is not TYPE:NAME");
}
