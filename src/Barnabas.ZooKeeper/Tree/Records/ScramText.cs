using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

/// <summary>A SCRAM credential as a key and a value in the znode of a user.</summary>
internal static class ScramText
{
    public static string KeyOf(sbyte mechanism) => mechanism == 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";

    /// <summary>0 if the key is not a mechanism.</summary>
    public static sbyte MechanismOf(string key) => key switch
    {
        "SCRAM-SHA-256" => 1,
        "SCRAM-SHA-512" => 2,
        _ => 0,
    };

    public static string Print(UserScramCredentialRecord credential) =>
        $"salt={Convert.ToBase64String(credential.Salt)},"
        + $"stored_key={Convert.ToBase64String(credential.StoredKey)},"
        + $"server_key={Convert.ToBase64String(credential.ServerKey)},iterations={credential.Iterations}";

    /// <summary>Throws <see cref="FormatException"/>.</summary>
    public static UserScramCredentialRecord Parse(string user, sbyte mechanism, string text)
    {
        var fields = new TextFields(text, '=');

        // Apache Kafka admits nobody with such a credential.
        ZnodeJson.Require(
            !text.Any(char.IsWhiteSpace) && text.TrimEnd(',').Split(',').Length <= 4,
            "it has spaces, or more fields than salt, stored_key, server_key and iterations");
        return new UserScramCredentialRecord
        {
            Name = user,
            Mechanism = mechanism,
            Salt = fields.Bytes("salt"),
            StoredKey = fields.Bytes("stored_key"),
            ServerKey = fields.Bytes("server_key"),
            Iterations = fields.Number("iterations"),
        };
    }
}
