using System.ComponentModel;

namespace Barnabas.Security;

/// <summary>The names of the SASL mechanisms.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SaslMechanisms
{
    public const string Plain = "PLAIN";
    public const string ScramSha256 = "SCRAM-SHA-256";
    public const string ScramSha512 = "SCRAM-SHA-512";
    public const string OAuthBearer = "OAUTHBEARER";
    public const string Gssapi = "GSSAPI";

    public static IReadOnlyList<string> All { get; } = [Plain, ScramSha256, ScramSha512, OAuthBearer, Gssapi];
}
