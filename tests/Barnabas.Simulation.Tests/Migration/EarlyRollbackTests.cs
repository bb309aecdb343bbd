using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

public sealed class EarlyRollbackTests
{
    [Theory]
    [InlineData("admin", ErrorCode.ClusterAuthorizationFailed, MigrationPhases.Waiting)]
    [InlineData("ANONYMOUS", ErrorCode.None, MigrationPhases.RolledBack)]
    public void Before_the_copy_only_a_super_user_may_roll_back(string superUser, ErrorCode error, string phase)
    {
        BrokerRig rig = new(1);
        rig.Tree.Put(ZnodePaths.ClusterId, new ClusterIdZnode(SimulatedBroker.ClusterId).Encode(), default);
        MigratingQuorum quorum = new(rig.Start().World, rig.Ensemble, 101, 1, "3.9", $"""
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            allow.everyone.if.no.acl.found=true
            super.users=User:{superUser}
            """);
        quorum.Controllers[0].Start();
        quorum.WaitFor(MigrationPhases.Waiting);

        Assert.Equal(error, (ErrorCode)quorum.Ask(MigrationAction.Rollback).ErrorCode);

        quorum.WaitFor(phase);
    }
}
