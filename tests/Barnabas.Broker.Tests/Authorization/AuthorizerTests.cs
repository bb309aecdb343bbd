using System.Net;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>The start of the authorizer, its modes, and its log. There are no ACLs.</summary>
public sealed class AuthorizerTests : TimeProvider, IAuthorizerEvents
{
    private static readonly AuthorizerSettings Usual =
        new() { SuperUsers = ["User:admin"], EarlyStartListeners = ["controller"] };

    private readonly List<string> _log = [];
    private TimeSpan _now;

    public bool WantsAudit { get; private set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>I-97: without ACLs everything would be allowed here.</summary>
    [Fact]
    public void Before_the_ACLs_are_loaded_only_super_users_are_served_on_early_listeners()
    {
        Authorizer authorizer = Make(Usual with { AllowsWithoutAcls = true }, isLoaded: false);
        Assert.True(authorizer.Admits(User(authorizer, "admin"), "CONTROLLER"));
        Assert.False(authorizer.Admits(User(authorizer, "admin"), "OTHER"));
        Assert.False(authorizer.Admits(User(authorizer, "node"), "CONTROLLER"));
        Assert.Contains("add User:node to super.users", _log[^1], StringComparison.Ordinal);
        Assert.False(Write(authorizer, "node", "t"));

        authorizer.OnLoaded();
        Assert.True(authorizer.Admits(User(authorizer, "node"), "OTHER"));
        Assert.True(Write(authorizer, "node", "t"));
    }

    [Fact]
    public void A_denial_is_logged_once_a_minute_in_the_format_of_Kafka()
    {
        Authorizer authorizer = Make(Usual);
        Assert.True(Write(authorizer, "admin", "t"));
        Assert.False(Write(authorizer, "ann", "t") || Write(authorizer, "ann", "t"));
        Assert.False(Write(authorizer, "ann", "listed", AccessCheck.Filter));
        Assert.Equal(
            "Principal = User:ann is Denied operation = WRITE from host = 127.0.0.1 on resource = Topic:LITERAL:t for "
            + "request = Produce with resourceRefCount = 1 based on rule DefaultDeny",
            Assert.Single(_log));

        _now += DecisionLog.Interval;
        Write(authorizer, "ann", "t");
        Assert.Equal(2, _log.Count);
    }

    [Fact]
    public void A_client_cannot_fill_the_log()
    {
        Authorizer authorizer = Make(Usual);
        for (int i = 0; i < 2 * DecisionLog.DenialsMax; i++)
        {
            Write(authorizer, "ann", $"{i}{new string('x', 2000)}");
        }

        Assert.Equal(DecisionLog.DenialsMax + 1, _log.Count);
        Assert.StartsWith("More than 1000 different denials", _log[^1], StringComparison.Ordinal);
        Assert.InRange(_log[0].Length, 0, 1000);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_audit_logs_every_decision(bool isConfigured)
    {
        Authorizer authorizer = Make(Usual with { Audits = isConfigured });
        WantsAudit = !isConfigured;
        Array.ForEach(["admin", "ann", "ann"], user => Write(authorizer, user, "t"));
        Assert.Equal(["SuperUser", "DefaultDeny", "DefaultDeny"], _log.Select(static line => line.Split(' ')[^1]));
    }

    /// <summary>A shortcut that passed would hide the permission that the client really lacks.</summary>
    [Fact]
    public void In_log_mode_a_denial_is_logged_and_not_enforced()
    {
        Authorizer authorizer = Make(Usual with { OnlyLogs = true });
        Assert.StartsWith("ACLs are not enforced", Assert.Single(_log), StringComparison.Ordinal);
        Assert.True(Write(authorizer, "ann", "t", AccessCheck.Filter));
        Assert.False(Write(authorizer, "ann", "t", AccessCheck.Shortcut));
        Assert.True(Write(authorizer, "ann", "t"));
        Assert.EndsWith("DefaultDeny (not enforced)", Assert.Single(_log.Skip(1)), StringComparison.Ordinal);
    }

    [Fact]
    public void In_log_mode_every_API_answers_as_if_all_was_allowed()
    {
        using TestNode node = AclCluster.StartNode("barnabas.authorizer.mode=log");
        using AclCluster cluster = AclCluster.Of(node);
        cluster.Fill();
        Assert.All(EveryApiTests.Cases(cluster, isReal: false), entry => Assert.Equal(
            entry.Case.Ask(cluster, AclCluster.Allowed, entry.Versions[^1]),
            entry.Case.Ask(cluster, AclCluster.Denied, entry.Versions[^1])));
    }

    public override long GetTimestamp() => _now.Ticks;

    void IAuthorizerEvents.AccessDecided(string line) => _log.Add(line);

    void IAuthorizerEvents.AuthorizerWarning(string what) => _log.Add(what);

    private static Requester User(Authorizer authorizer, string name) =>
        authorizer.Identify(KafkaPrincipal.User(name), IPAddress.Loopback);

    private static bool Write(
        Authorizer authorizer, string user, string topic, AccessCheck check = AccessCheck.Required) => authorizer.Check(
            User(authorizer, user),
            ApiKey.Produce,
            Permission.Topic(AccessOperation.Write),
            Encoding.UTF8.GetBytes(topic),
            check);

    private Authorizer Make(AuthorizerSettings settings, bool isLoaded = true)
    {
        Authorizer authorizer = new(settings, new ClusterView(TestNode.ClusterId, new BrokerId(1), []), this, this);
        if (isLoaded)
        {
            authorizer.OnLoaded();
        }

        return authorizer;
    }
}
