using Barnabas.Protocol;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// What Apache Kafka 3.9 serves in ZooKeeper mode. A broker among its brokers offers no more, because clients and tools
/// conclude from one broker what all can do.
/// </summary>
internal static class Kafka3Apis
{
    /// <summary>Null if the API is not served.</summary>
    public static short? HighestVersion(ApiKey api) => api switch
    {
        ApiKey.Fetch => 17,
        ApiKey.Metadata => 12,
        ApiKey.Produce => 11,
        ApiKey.ListOffsets or ApiKey.OffsetCommit or ApiKey.OffsetFetch or ApiKey.JoinGroup => 9,
        ApiKey.UpdateMetadata => 8,
        ApiKey.LeaderAndIsr or ApiKey.CreateTopics => 7,
        ApiKey.FindCoordinator or ApiKey.DeleteTopics => 6,
        ApiKey.LeaveGroup or ApiKey.SyncGroup or ApiKey.DescribeGroups or ApiKey.ListGroups or ApiKey.InitProducerId
            or ApiKey.AddPartitionsToTxn => 5,
        ApiKey.StopReplica or ApiKey.Heartbeat or ApiKey.ApiVersions or ApiKey.OffsetForLeaderEpoch
            or ApiKey.AddOffsetsToTxn or ApiKey.EndTxn or ApiKey.TxnOffsetCommit or ApiKey.DescribeConfigs
            or ApiKey.DescribeLogDirs => 4,
        ApiKey.ControlledShutdown or ApiKey.DescribeAcls or ApiKey.CreateAcls or ApiKey.DeleteAcls
            or ApiKey.CreatePartitions or ApiKey.CreateDelegationToken or ApiKey.DescribeDelegationToken
            or ApiKey.AlterPartition => 3,
        ApiKey.DeleteRecords or ApiKey.AlterConfigs or ApiKey.AlterReplicaLogDirs or ApiKey.SaslAuthenticate
            or ApiKey.RenewDelegationToken or ApiKey.ExpireDelegationToken or ApiKey.DeleteGroups
            or ApiKey.ElectLeaders => 2,
        ApiKey.SaslHandshake or ApiKey.WriteTxnMarkers or ApiKey.IncrementalAlterConfigs or ApiKey.DescribeClientQuotas
            or ApiKey.AlterClientQuotas or ApiKey.UpdateFeatures or ApiKey.DescribeCluster
            or ApiKey.ListTransactions => 1,
        ApiKey.AlterPartitionReassignments or ApiKey.ListPartitionReassignments or ApiKey.OffsetDelete
            or ApiKey.DescribeUserScramCredentials or ApiKey.AlterUserScramCredentials or ApiKey.Envelope
            or ApiKey.DescribeProducers or ApiKey.DescribeTransactions or ApiKey.AllocateProducerIds => 0,
        _ => null,
    };
}
