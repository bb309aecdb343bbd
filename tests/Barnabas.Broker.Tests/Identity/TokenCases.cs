using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Barnabas.Broker.Tests;

/// <summary>OAUTHBEARER messages with signed tokens, of which a few parts are unusual.</summary>
internal sealed class TokenCases : IDisposable
{
    private static readonly string[] Purposes =
        ["", ",'use':'sig'", ",'use':'enc'", ",'key_ops':['verify']", ",'key_ops':['encrypt']", ",'x5t':'a'"];

    private readonly string _file = Path.GetTempFileName();
    private readonly ECDsa[] _keys = [.. Purposes.Select(static _ => ECDsa.Create(ECCurve.NamedCurves.nistP256))];
    private readonly JwtValidator _validator;

    public TokenCases()
    {
        IEnumerable<string> keys = _keys.Select(static key => key.ExportParameters(false).Q).Select((point, i) =>
            $"{{'kty':'EC','crv':'P-256','kid':'{i}','x':'{Base64Url.EncodeToString(point.X)}',"
            + $"'y':'{Base64Url.EncodeToString(point.Y)}'{Purposes[i]}}}");
        File.WriteAllText(_file, $"{{'keys':[{string.Join(',', keys)}]}}".Replace('\'', '"'));
        SigningKeys read = new("the provider", () => File.ReadAllText(_file), TimeProvider.System, Assert.Fail);
        read.Refresh();
        _validator = new(
            new JwtRules("provider", ["kafka"], TimeSpan.FromSeconds(30), "sub", ""), read, TimeProvider.System);
    }

    public IdentityCase Next(Random random)
    {
        string Mostly(string usual, params string[] others) =>
            random.Next(10) > 0 ? usual : others[random.Next(others.Length)];
        string Member(string name, string usual, params string[] others) =>
            Mostly(usual, ["", "null", .. others]) is { Length: > 0 } value ? $"'{name}':{value}" : "";
        static string Json(params string[] members) =>
            $"{{{string.Join(',', members.Where(static member => member.Length > 0))}}}".Replace('\'', '"');

        long now = TestProvider.InSeconds(0);
        int key = random.Next(2) * random.Next(_keys.Length);
        string header = Json(
            Member("alg", "'ES256'", "'none'", "'ES384'", "'es256'", "'HS256'", "'RS256'"),
            Member("kid", $"'{key}'", "''", "'1'", $"{key}"),
            Mostly("", "'crit':['x'],'x':1", "'crit':[]", "'crit':'x'", "'cty':'jwt'", "'x5t':'b'", "'alg':'ES256'"));
        string claims = Json(
            Member("iss", "'provider'", "'Provider'", "'provider/'", "['provider']", "1"),
            Member("aud", "'kafka'", "['a','kafka']", "['kafka',1]", "['kafka',null]", "[]", "'kafka/'"),
            Member("sub", "'ann'", "' ann\\t'", "'ann\\u00a0'", "'\\u3000ann'", "'ann\\u0000'", "' '", "7", "['ann']"),
            Member("exp", $"{now + 900}", $"{now - 900}", $"'{now + 900}'", $"{now + 900}.5", "1e12", "1e30", "-1"),
            Member("iat", $"{now}", $"{now + 500}", $"{now + 2000}", "-5", "0", $"'{now}'"),
            Member("nbf", "", $"{now - 900}", $"{now + 500}", "'1'", "true"),
            Member("scope", "'a b'", "''", "['a','b']", "['a',' a']", "[1]", "[]", "3"),
            Mostly("", "'sub':'admin'", "'s\\u0075b':'admin'", "'Sub':'admin'", "'a':{'b':1,'b':2}", "'jti':1"));
        string signed = $"{Encode(header)}.{Encode(claims)}";
        byte[] signature =
            _keys[key].SignData(Encoding.ASCII.GetBytes(signed + Mostly("", "x")), HashAlgorithmName.SHA256);
        string before = Mostly("n,,\u0001auth=Bearer ", "y,,\u0001auth=Bearer ", "n,,\u0001auth=x\u0001auth=bearer  ");
        string after = Mostly("", "\u0001a=b", "\u0001a_1=b", "\u0001auth=Bearer x", " ");
        byte[] message =
            Encoding.UTF8.GetBytes($"{before}{signed}.{Base64Url.EncodeToString(signature)}{after}\u0001\u0001");
        return new IdentityCase(
            "token",
            [Encoding.UTF8.GetBytes(_file), message],
            [new OAuthBearerServer(_validator).Evaluate(message).Principal?.Name],
            MayBeStricter: claims.Contains("\"nbf\":null", StringComparison.Ordinal),
            $"key {key}: {before}{header} {claims}{after}");
    }

    public void Dispose()
    {
        Array.ForEach(_keys, static key => key.Dispose());
        File.Delete(_file);
    }

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
}
