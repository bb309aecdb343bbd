using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>Delegation tokens and the commands for SCRAM credentials.</summary>
public sealed class DelegationTokenTests(SaslNode node) : IClassFixture<SaslNode>
{
    private const long Day = 86_400_000;

    /// <summary>I-95.</summary>
    [Theory]
    [InlineData("SCRAM-SHA-256")]
    [InlineData("SCRAM-SHA-512")]
    public void A_token_logs_in_as_its_owner_but_manages_no_tokens(string mechanism)
    {
        using RawConnection alice = node.ConnectAs("alice");
        CreateDelegationTokenResponse token = Create(alice);
        Assert.Equal(Day, token.ExpiryTimestampMs - token.IssueTimestampMs);
        Assert.Equal(7 * Day, token.MaxTimestampMs - token.IssueTimestampMs);
        using RawConnection connection = node.Connect();
        Assert.InRange(connection.LogIn(mechanism, ClientOf(token, mechanism)).SessionLifetimeMs, Day / 2, Day);
        Assert.Equal("alice", connection.User());
        AssertNotAllowed(connection, token);
        using RawConnection anonymous = node.Node.Connect();
        AssertNotAllowed(anonymous, token);
    }

    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "")]
    [InlineData(3, "alice")]
    public void The_requester_is_named_in_the_versions_that_have_it(short version, string requester)
    {
        using RawConnection alice = node.ConnectAs("alice");
        string id = Create(alice).TokenId;
        Assert.Equal(
            requester,
            alice.Ask<CreateDelegationTokenResponse>(new CreateDelegationTokenRequest(), version)
                .TokenRequesterPrincipalName);
        Assert.Equal(
            requester,
            alice.Ask<DescribeDelegationTokenResponse>(new DescribeDelegationTokenRequest { Owners = null }, version)
                .Tokens.Single(token => token.TokenId == id).TokenRequesterPrincipalName);
    }

    [Fact]
    public void A_token_needs_its_hmac_and_its_flag()
    {
        using RawConnection alice = node.ConnectAs("alice");
        CreateDelegationTokenResponse token = Create(alice);
        Assert.True(LogsIn(ClientOf(token)));
        Assert.False(LogsIn(new ScramClient(
            ScramAlgorithm.Sha256, token.TokenId, Convert.ToBase64String(token.Hmac), "n", isToken: false)));
        Assert.False(LogsIn(new ScramClient(ScramAlgorithm.Sha256, "alice", SaslNode.Password, "n", isToken: true)));
        token.Hmac[0] ^= 1;
        Assert.False(LogsIn(ClientOf(token)));
        Assert.Equal(ErrorCode.DelegationTokenNotFound, (ErrorCode)Renew(alice, token, -1).ErrorCode);
    }

    [Fact]
    public void Only_owner_and_renewers_change_a_token()
    {
        using RawConnection alice = node.ConnectAs("alice");
        using RawConnection bob = node.ConnectAs("bob");
        CreateDelegationTokenResponse own = Create(alice);
        Assert.Equal(ErrorCode.DelegationTokenOwnerMismatch, (ErrorCode)Renew(bob, own, -1).ErrorCode);
        Assert.Equal(ErrorCode.DelegationTokenOwnerMismatch, (ErrorCode)Expire(bob, own, -1).ErrorCode);

        CreateDelegationTokenResponse shared = Create(alice, new()
        {
            MaxLifetimeMs = Day / 2,
            Renewers = [new() { PrincipalType = "User", PrincipalName = "bob" }],
        });
        Assert.Equal(shared.MaxTimestampMs, Renew(bob, shared, long.MaxValue).ExpiryTimestampMs);
        Assert.Equal(shared.MaxTimestampMs, Expire(bob, shared, long.MaxValue).ExpiryTimestampMs);
        Assert.Equal([shared.TokenId], Describe(bob, "bob").Tokens.Select(static token => token.TokenId));
        Assert.Equal(0, Expire(bob, shared, -1).ErrorCode);
        SaslNode.WaitFor(() => Describe(bob, "bob").Tokens.Count == 0);
        Assert.False(LogsIn(ClientOf(shared)));
    }

    [Fact]
    public void An_expired_token_is_refused_and_removed()
    {
        using RawConnection alice = node.ConnectAs("alice");
        CreateDelegationTokenResponse token = Create(alice);
        Assert.Equal(0, Expire(alice, token, 1).ErrorCode);
        Thread.Sleep(5);
        Assert.NotEqual(0, Renew(alice, token, -1).ErrorCode);
        Assert.False(LogsIn(ClientOf(token)));
        SaslNode.WaitFor(() => !node.Node.Broker.Image.DelegationTokens.ContainsKey(token.TokenId));
    }

    [Theory]
    [InlineData("Group", "User")]
    [InlineData("User", "Group")]
    public void Owners_and_renewers_are_users(string ownerType, string renewerType)
    {
        using RawConnection alice = node.ConnectAs("alice");
        CreateDelegationTokenRequest request = new()
        {
            OwnerPrincipalType = ownerType,
            OwnerPrincipalName = "admin",
            Renewers = [new() { PrincipalType = renewerType, PrincipalName = "bob" }],
        };
        Assert.Equal(
            ErrorCode.InvalidPrincipalType, (ErrorCode)alice.Ask<CreateDelegationTokenResponse>(request, 3).ErrorCode);
    }

    [Fact]
    public void Each_user_of_a_change_of_credentials_has_a_result()
    {
        AlterUserScramCredentialsRequest request = new()
        {
            Deletions = [new() { Name = "absent", Mechanism = 1 }, new() { Name = "bob", Mechanism = 1 }],
            Upsertions =
            [
                Of("bob", 2, 4096), Of("", 1, 4096), Of("odd", 3, 4096),
                Of("few", 1, 4095), Of("many", 1, 16_385), Of("good", 1, 16_384),
            ],
        };
        using RawConnection alice = node.ConnectAs("alice");
        Assert.Equal(
            [
                ErrorCode.ResourceNotFound, ErrorCode.DuplicateResource, ErrorCode.UnacceptableCredential,
                ErrorCode.UnsupportedSaslMechanism, ErrorCode.UnacceptableCredential, ErrorCode.UnacceptableCredential,
                ErrorCode.None,
            ],
            alice.Ask<AlterUserScramCredentialsResponse>(request, 0).Results
                .Select(static result => (ErrorCode)result.ErrorCode));
        SaslNode.WaitFor(() => node.Node.Broker.Image.ScramCredentials.Count == 5);
        Assert.True(LogsIn(node.ClientOf("SCRAM-SHA-256", "bob")));

        static AlterUserScramCredentialsRequest.ScramCredentialUpsertion Of(string name, sbyte code, int count) =>
            new() { Name = name, Mechanism = code, Iterations = count, Salt = [1], SaltedPassword = new byte[32] };
    }

    private static ScramClient ClientOf(CreateDelegationTokenResponse token, string mechanism = "SCRAM-SHA-256") =>
        new(ScramAlgorithm.Find(mechanism)!, token.TokenId, Convert.ToBase64String(token.Hmac), "n", isToken: true);

    private static RenewDelegationTokenResponse Renew(RawConnection by, CreateDelegationTokenResponse token, long ms) =>
        by.Ask<RenewDelegationTokenResponse>(
            new RenewDelegationTokenRequest { Hmac = token.Hmac, RenewPeriodMs = ms }, 2);

    private static ExpireDelegationTokenResponse Expire(
        RawConnection by, CreateDelegationTokenResponse token, long ms) => by.Ask<ExpireDelegationTokenResponse>(
            new ExpireDelegationTokenRequest { Hmac = token.Hmac, ExpiryTimePeriodMs = ms }, 2);

    private static DescribeDelegationTokenResponse Describe(RawConnection by, string user) =>
        by.Ask<DescribeDelegationTokenResponse>(
            new DescribeDelegationTokenRequest { Owners = [new() { PrincipalType = "User", PrincipalName = user }] },
            3);

    private static void AssertNotAllowed(RawConnection by, CreateDelegationTokenResponse token) => Assert.All(
        (short[])
        [
            by.Ask<CreateDelegationTokenResponse>(new CreateDelegationTokenRequest(), 1).ErrorCode,
            Renew(by, token, -1).ErrorCode,
            Expire(by, token, -1).ErrorCode,
            Describe(by, "alice").ErrorCode,
        ],
        static error => Assert.Equal(ErrorCode.DelegationTokenRequestNotAllowed, (ErrorCode)error));

    private CreateDelegationTokenResponse Create(RawConnection by, CreateDelegationTokenRequest? request = null)
    {
        CreateDelegationTokenResponse token = by.Ask<CreateDelegationTokenResponse>(request ?? new(), 3);
        Assert.Equal(0, token.ErrorCode);
        SaslNode.WaitFor(() => node.Node.Broker.Image.DelegationTokens.ContainsKey(token.TokenId));
        return token;
    }

    private bool LogsIn(ISaslClient client)
    {
        using RawConnection connection = node.Connect();
        return connection.LogIn("SCRAM-SHA-256", client).ErrorCode == 0;
    }
}
