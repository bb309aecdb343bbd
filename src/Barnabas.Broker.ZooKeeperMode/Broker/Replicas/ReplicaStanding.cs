namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>Whether a replica may do what the controller has ordered.</summary>
internal enum ReplicaStanding
{
    Trusted,

    /// <summary>It may not lead until its log was compared with the other replicas.</summary>
    Unproven,

    /// <summary>Another replica has committed records that this one lacks.</summary>
    Behind,
}
