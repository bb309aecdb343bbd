using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>The parts of the broker that <see cref="ReplicaSupervision"/> acts on.</summary>
/// <param name="AllowsUncleanElections"><c>unclean.leader.election.enable</c> of a topic.</param>
internal sealed record SupervisedBroker(
    BrokerId Self,
    LocalReplicas Local,
    OfflineCandidates Candidates,
    LocalTopics Topics,
    CoordinatorLeaderships Coordinators,
    ClusterBrokers Brokers,
    Func<string, bool> AllowsUncleanElections,
    ZooKeeperProblems Problems,
    IMailbox Mailbox);
