using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>The parts of the broker that <see cref="ReplicaSupervision"/> acts on.</summary>
internal sealed record SupervisedBroker(
    BrokerId Self,
    LocalReplicas Local,
    OfflineCandidates Candidates,
    LocalTopics Topics,
    CoordinatorLeaderships Coordinators,
    ClusterBrokers Brokers,
    Func<string, UncleanSetting> UncleanSettingOf,
    ZooKeeperProblems Problems,
    IMailbox Mailbox)
{
    public bool AllowsUncleanElections(string topic) => UncleanSettingOf(topic) == UncleanSetting.On;
}
