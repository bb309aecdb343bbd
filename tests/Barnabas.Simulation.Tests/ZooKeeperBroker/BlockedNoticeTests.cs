using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>A change is announced while a hanging disk blocks the threads that would read it.</summary>
public sealed class BlockedNoticeTests : NoticeTestBase
{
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
        Rig.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(ErrorCode.None, Describe(eve));
    }

    [Fact]
    public void The_tree_of_another_cluster_grants_nothing()
    {
        SimulatedClient eve = LogIn()!;
        Change(AclPath, Acl("other"));
        Block("metadata", Forever);
        Rig.Tree.Put(ZnodePaths.ClusterId, """{"version":"1","id":"AAAAAAAAAAAAAAAAAAAAAQ"}""");
        Rig.Tree.ExpireOwnerOf("/brokers/ids/1");

        Rig.World.RunFor(TimeSpan.FromSeconds(60));
        Change(AclPath, Acl("eve"));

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
        Rig.World.RunFor(TimeSpan.FromSeconds(seconds - 1));
        Change(AclPath, Acl("other"));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
    }

    [Fact]
    public void Clients_are_served_if_ZooKeeper_fails_while_the_reactor_is_blocked()
    {
        Block("reactor", TimeSpan.FromSeconds(5));
        Rig.World.RunFor(TimeSpan.FromSeconds(1));
        Rig.Ensemble.Stop(0);
        Rig.World.RunFor(TimeSpan.FromSeconds(4));

        Assert.Equal(ErrorCode.None, Describe(LogIn()!));
    }

    [Fact]
    public void A_broker_is_not_registered_while_its_first_reactor_stays_blocked()
    {
        Block("reactor", Forever);
        Rig.World.RunFor(TimeSpan.FromSeconds(15));
        Assert.NotEqual(-1, Rig.EpochOf(1));

        Rig.World.RunFor(TimeSpan.FromSeconds(7));
        Assert.False(Rig.World.RunUntil(() => Rig.EpochOf(1) >= 0, TimeSpan.FromMinutes(1)));
        Assert.Null(Rig.Tree.Get(ZnodePaths.Controller));

        Block("reactor", TimeSpan.Zero);
        Rig.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal((1, ErrorCode.None), (Rig.Controller, Rig.Produce(1)));
    }

    [Fact]
    public void Nor_does_it_run_for_controller()
    {
        Block("reactor", TimeSpan.FromSeconds(10));
        Rig.Tree.Delete(ZnodePaths.Controller);
        bool HasController() => Rig.Tree.Get(ZnodePaths.Controller) is not null;

        Assert.False(Rig.World.RunUntil(HasController, TimeSpan.FromSeconds(9)));
        Rig.Await(HasController, seconds: 2);
    }

    [Theory]
    [InlineData("metadata")]
    [InlineData("reactor")]
    public void Records_are_not_deleted_by_a_retention_that_was_extended(string threads)
    {
        Rig.Configure("""{"version":1,"config":{"retention.ms":"8000"}}""");
        Rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, Rig.Produce(1));
        Block(threads, TimeSpan.FromSeconds(12));

        Rig.Configure("""{"version":1,"config":{"retention.ms":"30000"}}""");

        Rig.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(0, Rig.Offset(1, -2));
        Rig.World.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(1, Rig.Offset(1, -2));
    }

    [Theory]
    [InlineData("metadata")]
    [InlineData("reactor")]
    public void The_changes_hold_if_ZooKeeper_is_gone_when_the_disk_recovers(string threads)
    {
        SimulatedClient eve = LogIn()!;
        Rig.Configure("""{"version":1,"config":{"retention.ms":"8000"}}""");
        Rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, Rig.Produce(1));
        Block(threads, TimeSpan.FromSeconds(6));
        Rig.Configure("""{"version":1,"config":{"retention.ms":"-1"}}""");
        Change(AclPath, Acl("other"));

        Rig.Ensemble.Stop(0);
        Rig.World.RunFor(TimeSpan.FromMinutes(2));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
        Assert.Equal(-1, Log.Config.RetentionMs);
        Rig.Ensemble.Start(0);
        Rig.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(LogIn()!));
        Assert.Equal(0, Rig.Offset(1, -2));
    }

    /// <summary>The reads take about 50 ms, and a block is noticed after 100.</summary>
    [Theory]
    [InlineData(80)]
    [InlineData(60_000)]
    public void Changes_hold_if_ZooKeeper_fails_just_after_them(int blockedMs)
    {
        SimulatedClient eve = LogIn()!;
        Block("metadata", TimeSpan.FromMilliseconds(blockedMs));
        Rig.Tree.Put(AclPath, Acl("other"));
        Rig.Announce(AclPath);
        Rig.Configure("""{"version":1,"config":{"retention.ms":"-1"}}""");
        Rig.World.RunFor(TimeSpan.FromMilliseconds(75));

        Rig.Ensemble.Stop(0);
        Rig.World.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
        Block("metadata", TimeSpan.Zero);
        Rig.Await(() => Log.Config.RetentionMs == -1, seconds: 1);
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
        Rig.Configure(Short);
        Rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, Rig.Produce(1));
        (EnsembleBackup backup, byte[]? user) = (Rig.Tree.Backup(), Rig.Tree.Get(UserPath)!.Data);
        Block(threads, Forever);
        if (source == "export in a new session")
        {
            Rig.Tree.ExpireOwnerOf("/brokers/ids/1");
            Rig.World.RunFor(TimeSpan.FromSeconds(2));
        }

        Rig.Configure("""{"version":1,"config":{"retention.ms":"-1"}}""");
        Change(AclPath, Acl("other"));
        Change(UserPath, """{"version":1,"config":{}}""");

        if (source == "backup")
        {
            Rig.Tree.Restore(backup);
        }
        else
        {
            Rig.Tree.Put(ZnodePaths.TopicConfig(BrokerRig.Topic), Short);
            Rig.Tree.Put(AclPath, Acl("eve"));
            Rig.Tree.Put(UserPath, user, ZnodeMode.Persistent);
        }

        Rig.World.RunFor(TimeSpan.FromSeconds(3));
        Block(threads, TimeSpan.Zero);
        Rig.World.RunFor(TimeSpan.FromMinutes(1));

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
            Rig.Configure($$"""{"version":1,"config":{"retention.ms":"{{retentionMs}}"} }""");
            Rig.World.RunUntil(() => --left == 0, TimeSpan.FromSeconds(1));
            Block("metadata", TimeSpan.FromSeconds(1));
            Rig.World.RunFor(TimeSpan.FromMilliseconds(500));

            Rig.Tree.Put(ZnodePaths.TopicConfig(BrokerRig.Topic), """{"version":1,"config":{"retention.ms":"1"}}""");
            Rig.World.RunFor(TimeSpan.FromSeconds(1));

            Assert.Equal(retentionMs, Log.Config.RetentionMs);
        }
    }

    [Fact]
    public void A_topic_that_is_created_again_does_not_get_the_configuration_that_was_read_early()
    {
        Block("metadata", Forever);
        Rig.Configure("""{"version":1,"config":{"retention.ms":"1"}}""");
        Rig.World.RunFor(TimeSpan.FromSeconds(1));
        Block("notice-watch", Forever);
        Block("metadata", TimeSpan.Zero);

        Rig.Ask<DeleteTopicsResponse>(1, new DeleteTopicsRequest { TopicNames = [BrokerRig.Topic] }, 5);
        Rig.World.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal(ErrorCode.None, Rig.CreateTopic(1, [1]));
        Block("notice-watch", TimeSpan.Zero);
        Rig.World.RunFor(TimeSpan.FromSeconds(3));

        Assert.Equal(LogConfig.Default.RetentionMs, Log.Config.RetentionMs);
    }

    [Fact]
    public void A_long_wait_of_retention_is_reported()
    {
        bool IsReported() => Rig[1].Problems.Any(static problem => problem.Contains("Retention and compaction wait"));
        Block("metadata", Forever);
        Rig.Configure("""{"version":1,"config":{}}""");
        Rig.Await(IsReported, seconds: 10);

        Block("metadata", TimeSpan.Zero);

        Rig.Await(() => !IsReported(), seconds: 1);
    }

    /// <summary>The thread is blocked at each step of the reads for an earlier notice, which then end first.</summary>
    [Fact]
    public void Retention_also_waits_for_a_notice_that_came_during_a_read()
    {
        PartitionLog log = Log;
        for (int steps = 1; steps <= 120; steps++)
        {
            (int left, int retentionMs) = (steps, 100_000 + steps);
            Rig.Announce(AclPath);
            Rig.World.RunUntil(() => --left == 0, TimeSpan.FromSeconds(1));
            Block("metadata", TimeSpan.FromSeconds(1));
            Rig.World.RunFor(TimeSpan.FromMilliseconds(100));
            Rig.Configure($$"""{"version":1,"config":{"retention.ms":"{{retentionMs}}"} }""");
            Rig.World.RunFor(TimeSpan.FromMilliseconds(500));

            Rig.Await(() => !log.AwaitsConfig);

            Assert.Equal(retentionMs, log.Config.RetentionMs);
            Rig.World.RunFor(TimeSpan.FromMilliseconds(100));
        }
    }

    [Fact]
    public void A_slow_ensemble_does_not_hold_retention_back()
    {
        PartitionLog log = Log;
        for (int change = 0; change < 20; change++)
        {
            Rig.Configure("""{"version":1,"config":{}}""");
            for (int pause = 0; pause < 4; pause++)
            {
                Block("spare-reactor", TimeSpan.FromMilliseconds(100));
                Assert.False(Rig.World.RunUntil(() => log.AwaitsConfig, TimeSpan.FromMilliseconds(100.1)));
            }
        }
    }

    [Fact]
    public void A_change_stays_if_its_notice_expires_meanwhile()
    {
        Change(AclPath, Acl("other"));
        Block("metadata", TimeSpan.FromSeconds(5));
        Rig.Tree.Put(AclPath, Acl("eve"));
        string notice = Rig.Announce(AclPath);
        Rig.World.RunFor(TimeSpan.FromSeconds(1));

        Rig.Tree.Delete(notice);
        Rig.World.RunFor(TimeSpan.FromSeconds(10));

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
            Rig.Tree.Put(ZnodePaths.RetentionPaused, "");
        }

        Block("metadata", Forever);
        Block("notice-watch", TimeSpan.FromSeconds(1));
        Rig.Tree.Put(AclPath, Acl("other"));
        if (fate == "is deleted")
        {
            Rig.Tree.Delete(Rig.Announce(AclPath));
        }
        else
        {
            Rig.Tree.Delete(Folder);
            Rig.Announce(AclPath);
        }

        Rig.World.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(isPaused ? ErrorCode.None : ErrorCode.TopicAuthorizationFailed, Describe(eve));

        Change(AclPath, Acl("eve"));
        Assert.Equal(ErrorCode.None, Describe(eve));
    }

    private void BlockMetadata(bool hasNewSession)
    {
        Block("metadata", Forever);
        if (hasNewSession)
        {
            Rig.Tree.ExpireOwnerOf("/brokers/ids/1");
            Rig.World.RunFor(TimeSpan.FromSeconds(5));
        }
    }
}
