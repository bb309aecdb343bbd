using System.Net;

using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Security;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

/// <summary>A change is announced while a hanging disk blocks the threads that would read it.</summary>
public sealed class BlockedNoticeTests
{
    private const int UsersPort = 9094;
    private const string AclPath = "/kafka-acl/Topic/t";
    private const string UserPath = "/config/users/eve";

    private static readonly TimeSpan Forever = TimeSpan.FromHours(1);

    private readonly BrokerRig _rig = new(1, $"""
        log.retention.check.interval.ms=500
        authorizer.class.name=kafka.security.authorizer.AclAuthorizer
        super.users=User:ANONYMOUS
        allow.everyone.if.no.acl.found=true
        listeners=PLAINTEXT://:{SimulatedBroker.Port},USERS://:{UsersPort}
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT
        sasl.enabled.mechanisms=SCRAM-SHA-256
        listener.name.users.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule \
            required;
        """);

    private readonly ScriptedClient _client;
    private readonly IReactor _reactor;

    public BlockedNoticeTests()
    {
        _client = new ScriptedClient(_rig.World);
        _reactor = _rig.World.AddNode("user").Start().Network.Reactors[0];
        byte[] salted = ScramAlgorithm.Sha256.SaltPassword("secret", "a"u8, 4096);
        string stored = Convert.ToBase64String(ScramAlgorithm.Sha256.StoredKey(salted));
        string server = Convert.ToBase64String(ScramAlgorithm.Sha256.ServerKey(salted));
        _rig.Tree.Put(UserPath, $$"""
            {"version":1,"config":{
                "SCRAM-SHA-256":"salt=YQ==,stored_key={{stored}},server_key={{server}},iterations=4096"} }
            """);
        _rig.Tree.Put(AclPath, Acl("eve"));
        _rig.Start().CreateTopic(1, [1]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_revocation_holds_at_once(bool hasNewSession)
    {
        SimulatedClient eve = LogIn()!;
        Assert.Equal(ErrorCode.None, Describe(eve));
        BlockMetadata(hasNewSession);

        Change(AclPath, Acl("other"));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
    }

    /// <summary>The tree of a new session has not been checked, and may be that of another cluster.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void So_does_a_grant_in_the_same_session(bool hasNewSession)
    {
        SimulatedClient eve = LogIn()!;
        Change(AclPath, Acl("other"));
        BlockMetadata(hasNewSession);

        Change(AclPath, Acl("eve"));

        Assert.Equal(hasNewSession ? ErrorCode.TopicAuthorizationFailed : ErrorCode.None, Describe(eve));
        Block("metadata", TimeSpan.Zero);
        _rig.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(ErrorCode.None, Describe(eve));
    }

    /// <summary>The watch is held up, as by a slow ensemble, while the metadata thread applies a revocation.</summary>
    [Theory]
    [InlineData(AclPath)]
    [InlineData("/kafka-acl/Topic/unrelated")]
    public void What_was_read_early_does_not_hide_a_later_change(string early)
    {
        SimulatedClient eve = LogIn()!;
        Block("metadata", Forever);
        Change(early, Acl("eve").Replace("Read", "Write", StringComparison.Ordinal));
        Block("notice-watch", Forever);
        Block("metadata", TimeSpan.Zero);

        Change(AclPath, Acl("other"));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_deleted_user_cannot_log_in(bool hasNewSession)
    {
        BlockMetadata(hasNewSession);
        Change("/config/users/other", """{"version":1,"config":{}}""");
        Assert.NotNull(LogIn());

        Change(UserPath, """{"version":1,"config":{}}""");

        Assert.Null(LogIn());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_client_is_admitted_on_old_ACLs_after_the_reactor_was_blocked(bool fetches)
    {
        SimulatedClient eve = LogIn()!;
        Block("reactor", TimeSpan.FromSeconds(5));
        _rig.World.RunFor(TimeSpan.FromSeconds(3.5));
        Change(AclPath, Acl("other"));

        Assert.Null(fetches
            ? _client.TryAsk<FetchResponse>(eve, new FetchRequest { ReplicaId = -1 }, 12)?.ErrorCode
            : (short?)Describe(eve));

        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(LogIn()!));
    }

    [Fact]
    public void A_follower_is_admitted_then()
    {
        SimulatedClient follower = LogIn()!;
        Block("reactor", TimeSpan.FromSeconds(5));
        _rig.World.RunFor(TimeSpan.FromSeconds(4));

        Assert.NotNull(_client.TryAsk<FetchResponse>(follower, new FetchRequest { ReplicaId = 2 }, 12));
    }

    [Fact]
    public void If_ZooKeeper_was_gone_before_it_admits_them_again_after_some_seconds()
    {
        _rig.Ensemble.Stop(0);
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        Block("reactor", TimeSpan.FromSeconds(5));
        _rig.World.RunFor(TimeSpan.FromSeconds(6));
        Assert.Null(LogIn());

        _rig.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(ErrorCode.None, Describe(LogIn()!));
    }

    [Theory]
    [InlineData("metadata")]
    [InlineData("reactor")]
    public void Records_are_not_deleted_by_a_retention_that_was_extended(string threads)
    {
        _rig.Configure("""{"version":1,"config":{"retention.ms":"8000"}}""");
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, _rig.Produce(1));
        Block(threads, TimeSpan.FromSeconds(12));

        _rig.Configure("""{"version":1,"config":{"retention.ms":"30000"}}""");

        _rig.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(0, _rig.Offset(1, -2));
        _rig.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(1, _rig.Offset(1, -2));
    }

    [Theory]
    [InlineData("metadata")]
    [InlineData("reactor")]
    public void The_changes_hold_if_ZooKeeper_is_gone_when_the_disk_recovers(string threads)
    {
        SimulatedClient eve = LogIn()!;
        _rig.Configure("""{"version":1,"config":{"retention.ms":"8000"}}""");
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, _rig.Produce(1));
        Block(threads, TimeSpan.FromSeconds(6));
        _rig.Configure("""{"version":1,"config":{"retention.ms":"-1"}}""");
        Change(AclPath, Acl("other"));

        _rig.Ensemble.Stop(0);
        _rig.World.RunFor(TimeSpan.FromMinutes(2));

        Assert.NotEqual(ErrorCode.None, Describe(eve));
        _rig.Ensemble.Start(0);
        _rig.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(LogIn()!));
        Assert.Equal(0, _rig.Offset(1, -2));
    }

    /// <summary>The thread is blocked at each step of the reads for an earlier notice, which then end first.</summary>
    [Fact]
    public void Retention_also_waits_for_a_notice_that_came_during_a_read()
    {
        PartitionLog log = _rig[1].Gauges.Partitions.Single().Log;
        for (int steps = 1; steps <= 120; steps++)
        {
            (int left, int retentionMs) = (steps, 100_000 + steps);
            _rig.Announce(AclPath);
            _rig.World.RunUntil(() => --left == 0, TimeSpan.FromSeconds(1));
            Block("metadata", TimeSpan.FromSeconds(1));
            _rig.World.RunFor(TimeSpan.FromMilliseconds(100));
            _rig.Configure($$"""{"version":1,"config":{"retention.ms":"{{retentionMs}}"} }""");
            _rig.World.RunFor(TimeSpan.FromMilliseconds(500));

            _rig.Await(() => !log.AwaitsConfig);

            Assert.Equal(retentionMs, log.Config.RetentionMs);
            _rig.World.RunFor(TimeSpan.FromMilliseconds(100));
        }
    }

    /// <summary>A client would give up after SASL_AUTHENTICATION_FAILED.</summary>
    [Fact]
    public void A_login_that_began_meanwhile_is_closed_and_not_refused()
    {
        Block("reactor", TimeSpan.FromSeconds(5));
        _rig.Ensemble.Stop(0);
        _rig.World.RunFor(TimeSpan.FromSeconds(6));
        SimulatedClient eve = Connect();
        ScramClient scram = new(ScramAlgorithm.Sha256, "eve", "secret", "nonce", isToken: false);
        byte[] challenge = Authenticate(eve, scram.Begin())!.AuthBytes;

        _rig.Ensemble.Start(0);
        _rig.World.RunFor(TimeSpan.FromSeconds(4));

        Assert.NotNull(LogIn());
        Assert.Null(Authenticate(eve, scram.Respond(challenge)!));
    }

    [Fact]
    public void A_slow_ensemble_does_not_hold_retention_back()
    {
        PartitionLog log = _rig[1].Gauges.Partitions.Single().Log;
        for (int change = 0; change < 20; change++)
        {
            _rig.Configure("""{"version":1,"config":{}}""");
            for (int pause = 0; pause < 4; pause++)
            {
                Block("reactor", TimeSpan.FromMilliseconds(100));
                Assert.False(_rig.World.RunUntil(() => log.AwaitsConfig, TimeSpan.FromMilliseconds(100.1)));
            }
        }
    }

    [Fact]
    public void A_change_stays_if_its_notice_expires_meanwhile()
    {
        Change(AclPath, Acl("other"));
        Block("metadata", TimeSpan.FromSeconds(5));
        _rig.Tree.Put(AclPath, Acl("eve"));
        string notice = _rig.Announce(AclPath);
        _rig.World.RunFor(TimeSpan.FromSeconds(1));

        _rig.Tree.Delete(notice);
        _rig.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(ErrorCode.None, Describe(LogIn()!));
    }

    private static string Acl(string user) => $$"""
        {"version":1,"acls":[{"principal":"User:{{user}}","permissionType":"Allow","operation":"Read","host":"*"}]}
        """;

    private void Block(string threads, TimeSpan time) => _rig[1].Node.BlockAll(threads, time);

    private void BlockMetadata(bool hasNewSession)
    {
        Block("metadata", Forever);
        if (hasNewSession)
        {
            _rig.Tree.ExpireOwnerOf("/brokers/ids/1");
            _rig.World.RunFor(TimeSpan.FromSeconds(5));
        }
    }

    private void Change(string path, string data)
    {
        _rig.Tree.Put(path, data);
        _rig.Announce(path);
        _rig.World.RunFor(TimeSpan.FromMilliseconds(500));
    }

    private SimulatedClient Connect()
    {
        SimulatedClient eve =
            new(_reactor, new IPEndPoint(_rig[1].Node.Address, UsersPort), "eve", new Findings(_rig.World));
        _client.TryAsk<SaslHandshakeResponse>(eve, new SaslHandshakeRequest { Mechanism = "SCRAM-SHA-256" }, 1);
        return eve;
    }

    private SaslAuthenticateResponse? Authenticate(SimulatedClient user, byte[] message) =>
        _client.TryAsk<SaslAuthenticateResponse>(user, new SaslAuthenticateRequest { AuthBytes = message }, 2);

    /// <summary>Null if that fails.</summary>
    private SimulatedClient? LogIn()
    {
        SimulatedClient eve = Connect();
        ScramClient scram = new(ScramAlgorithm.Sha256, "eve", "secret", "nonce", isToken: false);
        byte[]? message = scram.Begin();
        while (message is not null)
        {
            if (Authenticate(eve, message) is not { ErrorCode: 0 } response)
            {
                return null;
            }

            message = scram.Respond(response.AuthBytes);
        }

        return eve;
    }

    /// <summary>Null if the connection is closed.</summary>
    private ErrorCode? Describe(SimulatedClient user) => (ErrorCode?)_client
        .TryAsk<MetadataResponse>(user, new MetadataRequest { Topics = [new() { Name = BrokerRig.Topic }] }, 9)
        ?.Topics[0].ErrorCode;
}
