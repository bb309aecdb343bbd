using System.Net;

using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Security;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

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
        _rig.Tree.Put(UserPath, User(salt: "a"u8));
        _rig.Tree.Put(AclPath, Acl("eve"));
        _rig.Start().CreateTopic(1, [1]);
    }

    private PartitionLog Log => _rig[1].Gauges.Partitions.Single().Log;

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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void So_does_a_grant(bool hasNewSession)
    {
        SimulatedClient eve = LogIn()!;
        Change(AclPath, Acl("other"));
        BlockMetadata(hasNewSession);

        Change(AclPath, Acl("eve"));

        Assert.Equal(ErrorCode.None, Describe(eve));
        Block("metadata", TimeSpan.Zero);
        _rig.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(ErrorCode.None, Describe(eve));
    }

    [Fact]
    public void The_tree_of_another_cluster_grants_nothing()
    {
        SimulatedClient eve = LogIn()!;
        Change(AclPath, Acl("other"));
        Block("metadata", Forever);
        _rig.Tree.Put(ZnodePaths.ClusterId, """{"version":"1","id":"AAAAAAAAAAAAAAAAAAAAAQ"}""");
        _rig.Tree.ExpireOwnerOf("/brokers/ids/1");

        _rig.World.RunFor(TimeSpan.FromSeconds(60));
        Change(AclPath, Acl("eve"));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_restore_only_notices_with_new_numbers_count_as_in_Apache_Kafka(bool isBlocked)
    {
        SimulatedClient eve = LogIn()!;
        EnsembleBackup backup = _rig.Tree.Backup();
        Block("metadata", isBlocked ? Forever : TimeSpan.Zero);
        _rig.Announce(AclPath);
        Change(AclPath, Acl("other"));
        Restore(backup);

        Change(AclPath, Acl("eve"));
        Change(AclPath, Acl("eve"));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));

        Change(AclPath, Acl("eve"));
        Assert.Equal(ErrorCode.None, Describe(eve));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_restore_a_password_can_be_set_again(bool isBlocked)
    {
        EnsembleBackup backup = _rig.Tree.Backup();
        Change(AclPath, Acl("eve"));
        Block("metadata", isBlocked ? Forever : TimeSpan.Zero);
        Restore(backup);

        Change(UserPath, User(salt: "b"u8));
        Assert.NotNull(LogIn());

        Change(UserPath, """{"version":1,"config":{}}""");
        Assert.Null(LogIn());
    }

    /// <summary>The notices of the lost tree had expired before the broker started.</summary>
    [Fact]
    public void After_a_restore_a_number_is_new_unless_the_broker_has_seen_it()
    {
        EnsembleBackup backup = _rig.Tree.Backup();
        _rig.Tree.Delete(_rig.Announce(AclPath));
        _rig.Tree.Delete(_rig.Announce(AclPath));
        _rig.Close(1);
        _rig.Start();
        SimulatedClient eve = LogIn()!;
        _rig.World.RunFor(TimeSpan.FromSeconds(2));

        _rig.Tree.Restore(backup);
        Change(AclPath, Acl("other"));
        _rig.World.RunFor(TimeSpan.FromSeconds(60));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
    }

    /// <summary>A quorum, or a broker that was restarted, goes on accepting changes.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_restore_revocations_hold_and_nothing_is_deleted(bool isBlocked)
    {
        SimulatedClient eve = LogIn()!;
        EnsembleBackup backup = _rig.Tree.Backup();
        _rig.Configure("""{"version":1,"config":{"retention.ms":"8000"}}""");
        _rig.World.RunFor(TimeSpan.FromSeconds(2));
        Block("metadata", isBlocked ? Forever : TimeSpan.Zero);
        Restore(backup);
        Assert.Equal((ErrorCode.None, ErrorCode.None), (Describe(eve), _rig.Produce(1)));

        _rig.Configure("""{"version":1,"config":{"retention.ms":"-1"}}""");
        Change(AclPath, Acl("other"));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
        _rig.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(0, Log.LogStartOffset.Value);

        // Old values come back without a notice, and another entity is changed.
        _rig.Tree.Put(AclPath, Acl("eve"));
        Change("/kafka-acl/Topic/unrelated", Acl("other"));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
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
    [InlineData(5)]
    [InlineData(25)]
    public void A_request_that_has_waited_for_a_blocked_reactor_meets_the_new_ACLs(int seconds)
    {
        SimulatedClient eve = LogIn()!;
        Block("reactor", TimeSpan.FromSeconds(seconds));
        _rig.World.RunFor(TimeSpan.FromSeconds(seconds - 1));
        Change(AclPath, Acl("other"));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
    }

    [Fact]
    public void Clients_are_served_if_ZooKeeper_fails_while_the_reactor_is_blocked()
    {
        Block("reactor", TimeSpan.FromSeconds(5));
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        _rig.Ensemble.Stop(0);
        _rig.World.RunFor(TimeSpan.FromSeconds(4));

        Assert.Equal(ErrorCode.None, Describe(LogIn()!));
    }

    [Fact]
    public void A_broker_is_not_registered_while_its_first_reactor_stays_blocked()
    {
        Block("reactor", Forever);
        _rig.World.RunFor(TimeSpan.FromSeconds(15));
        Assert.NotEqual(-1, _rig.EpochOf(1));

        _rig.World.RunFor(TimeSpan.FromSeconds(7));
        Assert.False(_rig.World.RunUntil(() => _rig.EpochOf(1) >= 0, TimeSpan.FromMinutes(1)));
        Assert.Null(_rig.Tree.Get(ZnodePaths.Controller));

        Block("reactor", TimeSpan.Zero);
        _rig.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal((1, ErrorCode.None), (_rig.Controller, _rig.Produce(1)));
    }

    [Fact]
    public void Nor_does_it_run_for_controller()
    {
        Block("reactor", TimeSpan.FromSeconds(10));
        _rig.Tree.Delete(ZnodePaths.Controller);
        bool HasController() => _rig.Tree.Get(ZnodePaths.Controller) is not null;

        Assert.False(_rig.World.RunUntil(HasController, TimeSpan.FromSeconds(9)));
        _rig.Await(HasController, seconds: 2);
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

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
        Assert.Equal(-1, Log.Config.RetentionMs);
        _rig.Ensemble.Start(0);
        _rig.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(LogIn()!));
        Assert.Equal(0, _rig.Offset(1, -2));
    }

    [Theory]
    [InlineData(50)]
    [InlineData(60_000)]
    public void Changes_hold_if_ZooKeeper_fails_just_after_them(int blockedMs)
    {
        SimulatedClient eve = LogIn()!;
        Block("metadata", TimeSpan.FromMilliseconds(blockedMs));
        _rig.Tree.Put(AclPath, Acl("other"));
        _rig.Announce(AclPath);
        _rig.Configure("""{"version":1,"config":{"retention.ms":"-1"}}""");
        _rig.World.RunFor(TimeSpan.FromMilliseconds(45));

        _rig.Ensemble.Stop(0);
        _rig.World.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
        Block("metadata", TimeSpan.Zero);
        _rig.Await(() => Log.Config.RetentionMs == -1, seconds: 1);
    }

    /// <summary>A broker of Apache Kafka has read the changes, and gets no notice of the older values.</summary>
    [Theory]
    [InlineData("metadata", "export")]
    [InlineData("metadata", "export in a new session")]
    [InlineData("metadata", "backup")]
    [InlineData("reactor", "export")]
    [InlineData("reactor", "backup")]
    public void They_hold_if_the_tree_has_the_old_values_again_by_then(string threads, string source)
    {
        const string Short = """{"version":1,"config":{"retention.ms":"8000"}}""";
        SimulatedClient eve = LogIn()!;
        _rig.Configure(Short);
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, _rig.Produce(1));
        (EnsembleBackup backup, byte[]? user) = (_rig.Tree.Backup(), _rig.Tree.Get(UserPath)!.Data);
        Block(threads, Forever);
        if (source == "export in a new session")
        {
            _rig.Tree.ExpireOwnerOf("/brokers/ids/1");
            _rig.World.RunFor(TimeSpan.FromSeconds(2));
        }

        _rig.Configure("""{"version":1,"config":{"retention.ms":"-1"}}""");
        Change(AclPath, Acl("other"));
        Change(UserPath, """{"version":1,"config":{}}""");

        if (source == "backup")
        {
            _rig.Tree.Restore(backup);
        }
        else
        {
            _rig.Tree.Put(ZnodePaths.TopicConfig(BrokerRig.Topic), Short);
            _rig.Tree.Put(AclPath, Acl("eve"));
            _rig.Tree.Put(UserPath, user, ZnodeMode.Persistent);
        }

        _rig.World.RunFor(TimeSpan.FromSeconds(3));
        Block(threads, TimeSpan.Zero);
        _rig.World.RunFor(TimeSpan.FromMinutes(1));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
        Assert.Null(LogIn());
        Assert.Equal((-1, 0), (Log.Config.RetentionMs, Log.LogStartOffset.Value));
    }

    /// <summary>The thread is blocked at each step of its own reads, and continues after the export.</summary>
    [Fact]
    public void An_export_does_not_win_wherever_the_thread_was_blocked()
    {
        for (int steps = 1; steps <= 120; steps++)
        {
            (int left, int retentionMs) = (steps, 100_000 + steps);
            _rig.Configure($$"""{"version":1,"config":{"retention.ms":"{{retentionMs}}"} }""");
            _rig.World.RunUntil(() => --left == 0, TimeSpan.FromSeconds(1));
            Block("metadata", TimeSpan.FromSeconds(1));
            _rig.World.RunFor(TimeSpan.FromMilliseconds(500));

            _rig.Tree.Put(ZnodePaths.TopicConfig(BrokerRig.Topic), """{"version":1,"config":{"retention.ms":"1"}}""");
            _rig.World.RunFor(TimeSpan.FromSeconds(1));

            Assert.Equal(retentionMs, Log.Config.RetentionMs);
        }
    }

    [Fact]
    public void A_topic_that_is_created_again_does_not_get_the_configuration_that_was_read_early()
    {
        Block("metadata", Forever);
        _rig.Configure("""{"version":1,"config":{"retention.ms":"1"}}""");
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        Block("notice-watch", Forever);
        Block("metadata", TimeSpan.Zero);

        _rig.Ask<DeleteTopicsResponse>(1, new DeleteTopicsRequest { TopicNames = [BrokerRig.Topic] }, 5);
        _rig.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(ErrorCode.None, _rig.CreateTopic(1, [1]));
        Block("notice-watch", TimeSpan.Zero);
        _rig.World.RunFor(TimeSpan.FromSeconds(3));

        Assert.Equal(LogConfig.Default.RetentionMs, Log.Config.RetentionMs);
    }

    [Fact]
    public void A_long_wait_of_retention_is_reported()
    {
        bool IsReported() => _rig[1].Problems.Any(static problem => problem.Contains("Retention and compaction wait"));
        Block("metadata", Forever);
        _rig.Configure("""{"version":1,"config":{}}""");
        _rig.Await(IsReported, seconds: 10);

        Block("metadata", TimeSpan.Zero);

        _rig.Await(() => !IsReported(), seconds: 1);
    }

    /// <summary>The thread is blocked at each step of the reads for an earlier notice, which then end first.</summary>
    [Fact]
    public void Retention_also_waits_for_a_notice_that_came_during_a_read()
    {
        PartitionLog log = Log;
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

    [Fact]
    public void A_slow_ensemble_does_not_hold_retention_back()
    {
        PartitionLog log = Log;
        for (int change = 0; change < 20; change++)
        {
            _rig.Configure("""{"version":1,"config":{}}""");
            for (int pause = 0; pause < 4; pause++)
            {
                Block("spare-reactor", TimeSpan.FromMilliseconds(100));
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

    /// <summary>As without a blocked thread, the tree may be an export, so only revocations count.</summary>
    [Theory]
    [InlineData("is deleted", false)]
    [InlineData("is deleted", true)]
    [InlineData("has a reused number", false)]
    public void A_revocation_holds_although_its_notice(string fate, bool isPaused)
    {
        const string Folder = "/kafka-acl-changes";
        SimulatedClient eve = LogIn()!;
        Change(AclPath, Acl("eve"));
        if (isPaused)
        {
            _rig.Tree.Put(ZnodePaths.RetentionPaused, "");
        }

        Block("metadata", Forever);
        Block("notice-watch", TimeSpan.FromSeconds(1));
        _rig.Tree.Put(AclPath, Acl("other"));
        if (fate == "is deleted")
        {
            _rig.Tree.Delete(_rig.Announce(AclPath));
        }
        else
        {
            _rig.Tree.Delete(Folder);
            _rig.Announce(AclPath);
        }

        _rig.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(isPaused ? ErrorCode.None : ErrorCode.TopicAuthorizationFailed, Describe(eve));

        Change(AclPath, Acl("eve"));
        Assert.Equal(ErrorCode.None, Describe(eve));
    }

    private static string Acl(string user) => $$"""
        {"version":1,"acls":[{"principal":"User:{{user}}","permissionType":"Allow","operation":"Read","host":"*"}]}
        """;

    private static string User(ReadOnlySpan<byte> salt)
    {
        byte[] salted = ScramAlgorithm.Sha256.SaltPassword("secret", salt, 4096);
        string credential = $"salt={Convert.ToBase64String(salt)},"
            + $"stored_key={Convert.ToBase64String(ScramAlgorithm.Sha256.StoredKey(salted))},"
            + $"server_key={Convert.ToBase64String(ScramAlgorithm.Sha256.ServerKey(salted))},iterations=4096";
        return $$"""{"version":1,"config":{"SCRAM-SHA-256":"{{credential}}"} }""";
    }

    /// <summary>The broker notices it by the zxid, or by its stamp, which follows a change within a second.</summary>
    private void Restore(EnsembleBackup backup)
    {
        _rig.World.RunFor(TimeSpan.FromSeconds(2));
        _rig.Tree.Restore(backup);
        _rig.World.RunFor(TimeSpan.FromSeconds(60));
        Assert.Equal(-1, _rig.EpochOf(1));
    }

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
