using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

public sealed class DroppedWatchTests : NoticeTestBase
{
    [Fact]
    public void A_revocation_whose_event_was_dropped_applies_and_so_do_later_changes()
    {
        SimulatedClient eve = LogIn()!;
        Change(AclPath, Acl("eve"));
        Rig.Tree.DropsEvents = true;
        Change(AclPath, Acl("bob"));
        Rig.Tree.DropsEvents = false;
        Assert.Equal(ErrorCode.None, Describe(eve));

        Rig.World.RunFor(TimeSpan.FromSeconds(31));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, Describe(eve));
        Change(AclPath, Acl("eve"));
        Assert.Equal(ErrorCode.None, Describe(eve));
    }
}
