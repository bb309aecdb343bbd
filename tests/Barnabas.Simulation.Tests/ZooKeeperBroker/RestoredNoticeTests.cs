using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>A change is announced to a broker that has run through a restore of the ensemble.</summary>
public sealed class RestoredNoticeTests : NoticeTestBase
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_notices_with_new_numbers_count_as_in_Apache_Kafka(bool isBlocked)
    {
        SimulatedClient eve = LogIn()!;
        EnsembleBackup backup = Rig.Tree.Backup();
        Block("metadata", isBlocked ? Forever : TimeSpan.Zero);
        Rig.Announce(AclPath);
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
    public void A_password_can_be_set_again(bool isBlocked)
    {
        EnsembleBackup backup = Rig.Tree.Backup();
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
    public void A_number_is_new_unless_the_broker_has_seen_it()
    {
        Rig.Tree.Delete(Rig.Announce(AclPath));
        EnsembleBackup backup = Rig.Tree.Backup();
        Rig.Tree.Delete(Rig.Announce(AclPath));
        Rig.Close(1);
        Rig.Start();
        SimulatedClient eve = LogIn()!;
        Rig.World.RunFor(TimeSpan.FromSeconds(2));

        Rig.Tree.Restore(backup);
        Change(AclPath, Acl("other"));
        Rig.World.RunFor(TimeSpan.FromSeconds(60));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
    }

    [Fact]
    public void A_later_notice_wins_although_its_zxid_is_lower()
    {
        SimulatedClient eve = LogIn()!;
        EnsembleBackup backup = Rig.Tree.Backup();
        Block("metadata", Forever);
        for (int write = 0; write < 100; write++)
        {
            Rig.Tree.Put("/unrelated", $"{write}");
        }

        Change(AclPath, Acl("eve"));
        Restore(backup);

        Rig.Announce(AclPath);
        Change(AclPath, Acl("other"));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
    }

    [Fact]
    public void A_revocation_whose_notice_was_missed_during_a_hang_holds_until_the_next_notice()
    {
        SimulatedClient eve = LogIn()!;
        Change(AclPath, Acl("eve"));
        EnsembleBackup backup = Rig.Tree.Backup();
        Block("metadata", Forever);
        Block("notice-watch", TimeSpan.FromSeconds(1));
        Rig.Tree.Put(AclPath, Acl("other"));
        Rig.Tree.Delete(Rig.Announce(AclPath));
        Restore(backup);

        Block("metadata", TimeSpan.Zero);
        Change("/kafka-acl/Topic/unrelated", Acl("other"));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));

        Change(AclPath, Acl("eve"));
        Assert.Equal(ErrorCode.None, Describe(eve));
    }

    /// <summary>A quorum, or a broker that was restarted, goes on accepting changes.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Revocations_hold_and_nothing_is_deleted(bool isBlocked)
    {
        SimulatedClient eve = LogIn()!;
        EnsembleBackup backup = Rig.Tree.Backup();
        Rig.Configure("""{"version":1,"config":{"retention.ms":"8000"}}""");
        Rig.World.RunFor(TimeSpan.FromSeconds(2));
        Block("metadata", isBlocked ? Forever : TimeSpan.Zero);
        Restore(backup);
        Assert.Equal((ErrorCode.None, ErrorCode.None), (Describe(eve), Rig.Produce(1)));

        Rig.Configure("""{"version":1,"config":{"retention.ms":"-1"}}""");
        Change(AclPath, Acl("other"));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
        Rig.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(0, Log.LogStartOffset.Value);

        // Old values come back without a notice, and another entity is changed.
        Rig.Tree.Put(AclPath, Acl("eve"));
        Change("/kafka-acl/Topic/unrelated", Acl("other"));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
    }

    /// <summary>The broker notices it by the zxid, or by its stamp, which follows a change within a second.</summary>
    private void Restore(EnsembleBackup backup)
    {
        Rig.World.RunFor(TimeSpan.FromSeconds(2));
        Rig.Tree.Restore(backup);
        Rig.World.RunFor(TimeSpan.FromSeconds(60));
        Assert.Equal(-1, Rig.EpochOf(1));
    }
}
