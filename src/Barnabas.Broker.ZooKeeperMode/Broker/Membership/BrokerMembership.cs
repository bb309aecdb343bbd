using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>The parts of the broker that <see cref="ZooKeeperRegistration"/> works with.</summary>
internal sealed record BrokerMembership(
    BrokerId Self,
    ZooKeeperClient Client,
    TreeSession Session,
    ClusterBrokers Brokers,
    IControllerChannel Controller,
    PreviousProcess Previous,
    TreeStamp Stamp,
    DirectoryNotices Notices,
    ZooKeeperProblems Problems,
    IMailbox Mailbox,
    IReactor FirstReactor);
