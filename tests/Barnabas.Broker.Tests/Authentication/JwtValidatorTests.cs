using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>I-94, and how the keys of a provider are followed.</summary>
public sealed class JwtValidatorTests : IDisposable
{
    private readonly TestProvider _provider = new();
    private readonly SteppedTime _time = new();
    private readonly List<string> _warnings = [];
    private readonly SigningKeys _keys;
    private string? _keySet;
    private int _reads;

    public JwtValidatorTests()
    {
        _keySet = _provider.KeySet;
        _keys = new SigningKeys("the provider", Read, _time, _warnings.Add);
        _keys.Refresh();

        string Read()
        {
            _reads++;
            return _keySet ?? throw new SaslException("it is down");
        }
    }

    public void Dispose() => _provider.Dispose();

    /// <summary>CVE-2026-33557, CVE-2026-110985.</summary>
    [Fact]
    public void A_token_needs_the_signature_of_the_provider()
    {
        using TestProvider forger = new();
        string valid = _provider.Token();
        string ofHmac = _provider.Unsigned("HS256");
        byte[] hmac = HMACSHA256.HashData(Encoding.UTF8.GetBytes(_provider.Key), Encoding.UTF8.GetBytes(ofHmac));
        Assert.Equal("alice", Validate(valid).Principal?.Name);
        AssertRefused(_provider.Unsigned("none") + ".", "not signed");
        AssertRefused(_provider.Sign(_provider.Unsigned("nOnE")), "algorithm");
        AssertRefused($"{ofHmac}.{Base64Url.EncodeToString(hmac)}", "algorithm");
        AssertRefused(_provider.Unsigned("ES256") + ".", "signature");
        AssertRefused($"{_provider.Unsigned("ES256")}.{Base64Url.EncodeToString(new byte[64])}", "signature");
        AssertRefused(_provider.Sign(_provider.Unsigned("RS256")), "is not in the provider");
        AssertRefused(forger.Token(), "signature");
        AssertRefused(forger.Token(("aud", "unverified"), ("iss", "unverified"), ("exp", 1)), "signature");
        AssertRefused($"{_provider.Unsigned("ES256", ("sub", "admin"))}.{valid.Split('.')[2]}", "signature");
        AssertRefused("opaque", "not a JSON web token");
        AssertRefused(valid + ".a.b", "not a JSON web token");
    }

    [Fact]
    public void Issuer_audience_lifetime_and_subject_are_checked()
    {
        AssertRefused(_provider.Token(("iss", "https://other.example")), "issuer");
        AssertRefused(_provider.Token(("iss", null)), "issuer");
        AssertRefused(_provider.Token(("aud", "kafka/")), "audience");
        AssertRefused(_provider.Token(("aud", null)), "audience");
        AssertRefused(_provider.Token(("exp", TestProvider.InSeconds(-3600))), "expired");
        AssertRefused(_provider.Token(("exp", null)), "expiry");
        AssertRefused(_provider.Token(("nbf", TestProvider.InSeconds(600))), "not valid yet");
        AssertRefused(_provider.Token(("sub", null)), "'sub'");
        AssertRefused(_provider.Token(("sub", " ")), "'sub'");
        Assert.NotNull(Validate(_provider.Token(("aud", (string[])["other", "kafka"]))).Principal);
        Assert.NotNull(Validate(_provider.Token(("exp", TestProvider.InSeconds(-1)))).Principal);
    }

    [Theory]
    [InlineData("admin\u00A0", "admin\u00A0")]
    [InlineData("\u3000admin", "\u3000admin")]
    [InlineData(" admin\t", "admin")]
    public void Unicode_spaces_belong_to_a_name(string claim, string name)
    {
        KafkaPrincipal principal = Validate(_provider.Token(("sub", claim)), groups: "sub").Principal!;
        Assert.Equal(name, principal.Name);
        Assert.Equal([name], principal.Groups);
    }

    [Theory]
    [InlineData(",'crit':['x'],'x':1", "", "extension")]
    [InlineData(",'cty':'JWT'", "", "extension")]
    [InlineData(",'kid':'one'", "", "twice")]
    [InlineData("", ",'sub':'admin'", "twice")]
    [InlineData("", ",'realm':{'a':1,'a':2}", "twice")]
    [InlineData("", ",'nbf':'1'", "malformed")]
    [InlineData("", ",'scope':['a','a']", "scope")]
    public void What_Apache_Kafka_refuses_is_refused(string header, string claims, string cause)
    {
        string[] parts = _provider.Unsigned("ES256").Split('.');
        AssertRefused(_provider.Sign($"{With(parts[0], header)}.{With(parts[1], claims)}"), cause);

        static string With(string part, string members) => Base64Url.EncodeToString(
            [.. Base64Url.DecodeFromChars(part)[..^1], .. Encoding.UTF8.GetBytes(members.Replace('\'', '"') + "}")]);
    }

    [Theory]
    [InlineData("\"use\":\"enc\"")]
    [InlineData("\"key_ops\":[\"encrypt\"]")]
    public void A_key_for_encryption_signs_nothing(string purpose)
    {
        using TestProvider other = new("two");
        _keySet = $$"""{"keys":[{{_provider.Key.Replace("\"use\":\"sig\"", purpose)}},{{other.Key}}]}""";
        _keys.Refresh();
        AssertRefused(_provider.Token(), "is not in the provider");
        Assert.NotNull(Validate(other.Token()).Principal);
    }

    [Theory]
    [InlineData("'e':'AQAB','x5c':['@','@'],'x5u':'a','d':'AQAB'", true)]
    [InlineData("'e':'AQAB','x5c':[],'x5u':null,'p':5", true)]
    [InlineData("'e':'AQAB','x5c':['%','%']", true)]
    [InlineData("'e':'Aw','x5c':['@']", false)]
    [InlineData("'e':'AQAB','x5c':'@'", false)]
    [InlineData("'e':'AQAB','x5c':['@','AAAA']", false)]
    [InlineData("'e':'AQAB','x5c':['@',null]", false)]
    [InlineData("'e':'AQAB','x5c':null", false)]
    [InlineData("'e':'AQAB','x5u':5", false)]
    [InlineData("'e':'AQAB','d':5", false)]
    [InlineData("'e':'AQAB','d':null", false)]
    [InlineData("'e':'AQAB','d':'AQAB','p':'AQAB'", false)]
    public void A_key_with_a_malformed_member_is_skipped(string members, bool isUsed)
    {
        using RSA rsa = RSA.Create(2048);
        using X509Certificate2 certificate =
            new CertificateRequest("CN=a", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
                .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow);
        string key = $"{{'kty':'RSA','n':'{Base64Url.EncodeToString(rsa.ExportParameters(false).Modulus)}',{members}}}"
            .Replace("%", Base64Url.EncodeToString(certificate.RawData))
            .Replace("@", Convert.ToBase64String(certificate.RawData)).Replace('\'', '"');
        Assert.Equal(isUsed, SigningKey.Parse(JsonElement.Parse(key)) is not null);
    }

    [Theory]
    [InlineData("null", true)]
    [InlineData("5", false)]
    [InlineData("[]", false)]
    public void A_key_set_consists_of_objects(string entry, bool isUsed)
    {
        using TestProvider other = new("two");
        _keySet = $$"""{"keys":[{{entry}},{{other.Key}}]}""";
        _keys.Refresh();
        Assert.Equal(isUsed, Validate(other.Token()).Principal is not null);
    }

    [Fact]
    public void Name_and_groups_come_from_nested_claims()
    {
        string token = _provider.Token(
            ("https://example.com/user", new { name = "carol" }),
            ("realm", new { roles = (object[])["dev", 7, "ops", "dev"] }),
            ("team", "one"));
        KafkaPrincipal principal = Validate(token, "https://example.com/user.name", "realm.roles").Principal!;
        Assert.Equal("User:carol", principal.ToString());
        Assert.Equal(["dev", "7", "ops"], principal.Groups);
        Assert.Equal(["dev", "7", "ops"], KafkaPrincipal.Deserialize(principal.Serialize())!.Groups);
        Assert.Equal(["one"], Validate(token, groups: "team").Principal!.Groups);
        Assert.Empty(Validate(token, groups: "team.absent").Principal!.Groups);
        Assert.Contains("nor a list of names", Validate(token, groups: "realm").Failure!.Cause);
    }

    [Fact]
    public void A_step_of_a_path_may_contain_a_dot_beside_a_shorter_one()
    {
        string token = _provider.Token(
            ("access", new Dictionary<string, object> { ["my"] = new { }, ["my.app"] = new { roles = "dev" } }));
        Assert.Equal(["dev"], Validate(token, groups: "access.my.app.roles").Principal!.Groups);
    }

    [Fact]
    public void A_token_is_refused_if_its_groups_are_behind_a_step_that_is_no_object()
    {
        object[] steps = [new[] { new { roles = "banned" } }, """ {"roles":"banned"}"""];
        foreach (object step in steps)
        {
            Assert.Null(Validate(_provider.Token(("realm", step)), groups: "realm.roles").Principal);
            Assert.Null(Validate(_provider.Token(("a", new { realm = step })), groups: "a.realm.roles").Principal);
        }

        string[] wrapped = ["""["banned"]"""];
        Assert.Null(Validate(_provider.Token(("roles", wrapped[0])), groups: "roles").Principal);
        Assert.Null(Validate(_provider.Token(("roles", wrapped)), groups: "roles").Principal);
        Assert.NotNull(Validate(_provider.Token(("realm", "shop")), groups: "realm.roles").Principal);
    }

    [Fact]
    public void A_token_whose_groups_were_left_out_is_refused()
    {
        string[] tokens =
            [_provider.Token(("hasgroups", true)), _provider.Token(("_claim_names", new { groups = "src1" }))];
        Assert.All(tokens, token => Assert.Contains("too many", Validate(token, groups: "groups").Failure!.Cause));
        Assert.All(tokens, token => Assert.Null(Validate(token, groups: "roles").Principal));
        Assert.All(tokens, token => Assert.NotNull(Validate(token).Principal));
    }

    [Fact]
    public void A_new_key_is_fetched_at_once_but_made_up_ones_only_now_and_then()
    {
        using TestProvider next = new("two");
        using TestProvider stranger = new("three");
        _keySet = next.KeySet;
        Assert.NotNull(Validate(next.Token()).Principal);
        AssertRefused(_provider.Token(), "is not in the provider");
        AssertRefused(stranger.Token(), "is not in the provider");
        Assert.Equal(2, _reads);
        _time.Ticks += SigningKeys.UnknownKeyInterval.Ticks;
        AssertRefused(stranger.Token(), "is not in the provider");
        Assert.Equal(3, _reads);
    }

    [Theory]
    [InlineData("""{"keys":[]}""")]
    [InlineData("""{"keys":[null]}""")]
    [InlineData("""{"keys":[{"kty":"oct","kid":"one","k":"c2VjcmV0"}]}""")]
    [InlineData("""{"keys":[{"kty":"RSA","kid":"one","n":"AQAB","e":"AQAB"}]}""")]
    [InlineData("""{"keys":[{"kty":"EC","kid":"one","crv":"P-256","x":"AQAB","y":"!"}]}""")]
    [InlineData("""{"keys":[{"kty":"OKP","kid":"two","crv":"Ed25519","x":"AQAB"}]}""")]
    public void A_set_without_usable_keys_withdraws_the_previous_ones(string keySet)
    {
        _keySet = keySet;
        _keys.Refresh();
        Assert.Contains("has no key for signatures", Assert.Single(_warnings));
        Assert.Null(Validate(_provider.Token()).Principal);

        _keySet = _provider.KeySet;
        _keys.Refresh();
        Assert.NotNull(Validate(_provider.Token()).Principal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("<html>")]
    [InlineData("[1]")]
    [InlineData("""{"error":"maintenance"}""")]
    public void Keys_stay_in_use_while_the_provider_returns_no_key_set(string? keySet)
    {
        using TestProvider next = new("two");
        _keySet = keySet;
        _keys.Refresh();
        _keys.Refresh();
        Assert.Single(_warnings);
        Assert.NotNull(Validate(_provider.Token()).Principal);
        Assert.True(Validate(next.Token()).Failure!.IsRetriable);
    }

    private SaslOutcome Validate(string token, string subject = "sub", string groups = "") => new JwtValidator(
        new JwtRules(TestProvider.Issuer, [TestProvider.Audience], TimeSpan.FromSeconds(30), subject, groups),
        _keys,
        _time).Validate(token);

    private void AssertRefused(string token, string cause)
    {
        SaslOutcome outcome = Validate(token);
        Assert.Null(outcome.Principal);
        Assert.Contains(cause, outcome.Failure!.Cause);
    }

    private sealed class SteppedTime : TimeProvider
    {
        private readonly DateTimeOffset _start = System.GetUtcNow();

        public long Ticks { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Ticks;

        public override DateTimeOffset GetUtcNow() => _start.AddTicks(Ticks);
    }
}
