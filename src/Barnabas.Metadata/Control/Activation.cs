using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>The first records that a new active controller writes.</summary>
internal static class Activation
{
    public static void AddRecords(ControllerStep step, long transactionStartOffset, BootstrapMetadata bootstrap)
    {
        bool isEmpty = step.Image.Version is null;
        MetadataVersion version = step.Image.Version ?? bootstrap.Version;
        if (transactionStartOffset >= 0)
        {
            Invariant.That(version.HasTransactions);
            step.Add(new AbortTransactionRecord { Reason = "Controller failover" }, 0);
        }

        if (isEmpty)
        {
            AddBootstrap(step, bootstrap);
        }

        MigrationRules.AddActivation(step);
    }

    private static bool SetsMinIsr(MessageAndVersion record) =>
        record.Message is ConfigRecord { Name: ConfigChanges.MinInSyncReplicas, ResourceName: "" };

    private static void AddBootstrap(ControllerStep step, BootstrapMetadata bootstrap)
    {
        // Without metadata transactions the bootstrap records are written as one atomic batch.
        if (bootstrap.Version.HasTransactions)
        {
            step.Add(new BeginTransactionRecord { Name = "Bootstrap records" }, 0);
        }

        // Those of a restored cluster may exceed a batch.
        step.IsAtomic = !bootstrap.Version.HasTransactions || !bootstrap.IsRestored;
        foreach (MessageAndVersion record in bootstrap.Records)
        {
            step.AddUnbounded(record);
        }

        if (step.Options.MigratesFromZooKeeper)
        {
            step.Add(new MigrationImage(ZkMigrationState.PreMigration).ToRecord());
        }

        if (bootstrap.FeatureLevel(Feature.EligibleLeaderReplicasName) > 0 && !bootstrap.Records.Any(SetsMinIsr))
        {
            // KIP-966: with eligible leader replicas, min.insync.replicas is set for the cluster, not for single
            // brokers.
            string minIsr = step.Configs.StaticValue(ConfigResourceType.Topic, ConfigChanges.MinInSyncReplicas) ?? "1";
            step.Add(ImageRecords.ConfigChange(ConfigResource.AllBrokers, ConfigChanges.MinInSyncReplicas, minIsr));
        }

        if (bootstrap.Version.HasTransactions)
        {
            step.Add(new EndTransactionRecord(), 0);
        }
    }
}
