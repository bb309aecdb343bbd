using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

public sealed class DeniedGroupTests
{
    [Fact]
    public void A_member_of_a_denied_group_neither_creates_nor_renews_delegation_tokens()
    {
        using TestProvider provider = new();
        string keys = Path.GetTempFileName();
        try
        {
            File.WriteAllText(keys, provider.KeySet);
            using TestNode node = AclCluster.StartNode($"""
                listener.name.users.sasl.enabled.mechanisms=OAUTHBEARER
                sasl.oauthbearer.jwks.endpoint.url=file:{keys}
                sasl.oauthbearer.expected.issuer={TestProvider.Issuer}
                sasl.oauthbearer.expected.audience={TestProvider.Audience}
                {SaslKeys.GroupsClaim.Name}=team
                """);
            using AclCluster cluster = AclCluster.Of(node);
            AccessControlEntry acl = AclCluster.Acl("", Permission.Topic(AccessOperation.Read), "payroll");
            cluster.Add(
                acl with { Principal = "Group:staff" },
                acl with { Principal = "Group:contractors", PermissionType = AclPermissionType.Deny });

            using RawConnection before = LogIn(node, provider.Token(("team", "staff")));
            using RawConnection after = LogIn(node, provider.Token(("team", "contractors")));
            CreateDelegationTokenRequest create = new() { OwnerPrincipalType = null, OwnerPrincipalName = null };
            CreateDelegationTokenResponse token = before.Ask<CreateDelegationTokenResponse>(create, 3);
            RenewDelegationTokenRequest renew = new() { Hmac = token.Hmac, RenewPeriodMs = -1 };

            const short Refused = (short)ErrorCode.DelegationTokenAuthorizationFailed;
            Assert.Equal(0, token.ErrorCode);
            Assert.Equal(Refused, after.Ask<CreateDelegationTokenResponse>(create, 3).ErrorCode);
            Assert.Equal(Refused, after.Ask<RenewDelegationTokenResponse>(renew, 2).ErrorCode);

            ExpireDelegationTokenRequest expire = new() { Hmac = token.Hmac, ExpiryTimePeriodMs = long.MaxValue };
            Assert.Equal(Refused, after.Ask<ExpireDelegationTokenResponse>(expire, 2).ErrorCode);
            expire.ExpiryTimePeriodMs = -1;
            Assert.Equal(0, after.Ask<ExpireDelegationTokenResponse>(expire, 2).ErrorCode);
        }
        finally
        {
            File.Delete(keys);
        }
    }

    private static RawConnection LogIn(TestNode node, string jwt)
    {
        RawConnection connection =
            RawConnection.To(node.Broker.Endpoints.Single(static open => open.Listener == "USERS").Address.Port);
        connection.LogIn("OAUTHBEARER", new OAuthBearerClient(jwt, new Dictionary<string, string>()));
        return connection;
    }
}
