using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata.Tests;

/// <summary>Replicas that may lead although they are not in sync (KIP-966).</summary>
public sealed class EligibleReplicaTests
{
    [Theory]
    [InlineData(ConfigResourceType.Topic, "t")]
    [InlineData(ConfigResourceType.Broker, "")]
    public void A_partition_without_a_leader_can_get_one_after_the_minimum_has_changed(
        ConfigResourceType type, string name)
    {
        ControllerContext controller = new();
        long[] epochs = [controller.AddBroker(0), controller.AddBroker(1)];
        Assert.Equal(0, controller.CreateTopic("t", replicationFactor: 2).ErrorCode);
        SetMinimum(controller, ConfigResourceType.Topic, "t", "2");
        controller.Heartbeat(0, epochs[0], wantFence: true);
        Assert.Equal(new BrokerId(0), Assert.Single(controller.Partition("t").Elr));
        controller.Heartbeat(1, epochs[1], wantFence: true);
        PartitionImage before = controller.Partition("t");
        Assert.Empty(before.Isr);

        SetMinimum(controller, type, name, "1");

        Assert.Equal<BrokerId>(before.Elr, controller.Partition("t").Elr);
        Assert.Equal<BrokerId>(before.LastKnownElr, controller.Partition("t").LastKnownElr);
        controller.Heartbeat(0, epochs[0]);
        Assert.Equal(new BrokerId(0), controller.Partition("t").Leader);
        // The minimum was too high for it to commit anything, and is not any more: nobody else is known to have all.
        SetMinimum(controller, type, name, "2");
        Assert.Empty(controller.Partition("t").Elr);
    }

    /// <summary>One replica commits alone, so the other one misses records.</summary>
    [Fact]
    public void Nobody_else_is_eligible_when_a_leader_is_elected_and_one_replica_is_enough()
    {
        ControllerContext controller = new();
        long[] epochs = [controller.AddBroker(0), controller.AddBroker(1)];
        Assert.Equal(0, controller.CreateTopic("t", replicationFactor: 2).ErrorCode);
        SetMinimum(controller, ConfigResourceType.Topic, "t", "2");
        controller.Heartbeat(0, epochs[0], wantFence: true);
        controller.Heartbeat(1, epochs[1], wantFence: true);
        SetMinimum(controller, ConfigResourceType.Topic, "t", "1");
        Assert.Equal(2, controller.Partition("t").Elr.Length);

        controller.Heartbeat(0, epochs[0]);
        Assert.Equal(new BrokerId(0), controller.Partition("t").Leader);
        Assert.Empty(controller.Partition("t").Elr);
        controller.Heartbeat(0, epochs[0], wantFence: true);
        controller.Heartbeat(1, epochs[1]);
        Assert.Equal(BrokerId.None, controller.Partition("t").Leader);
    }

    /// <summary>It is the only one with all records, whoever comes first.</summary>
    [Fact]
    public void Without_the_feature_a_partition_without_a_leader_waits_for_the_replica_that_was_eligible()
    {
        ControllerContext controller = new();
        long[] epochs = [controller.AddBroker(0), controller.AddBroker(1), controller.AddBroker(2)];
        Assert.Equal(0, controller.CreateTopic("t", replicationFactor: 3).ErrorCode);
        SetMinimum(controller, ConfigResourceType.Topic, "t", "1");
        controller.Heartbeat(2, epochs[2], wantFence: true);
        controller.Heartbeat(0, epochs[0], wantFence: true);
        controller.Heartbeat(1, epochs[1], wantFence: true);
        Assert.Equal(new BrokerId(1), Assert.Single(controller.Partition("t").Elr));

        SetFeature(controller, level: 0);
        controller.Heartbeat(2, epochs[2]);
        Assert.Equal(BrokerId.None, controller.Partition("t").Leader);
        controller.Heartbeat(1, epochs[1]);
        Assert.Equal(new BrokerId(1), controller.Partition("t").Leader);
    }

    /// <summary>While the feature is off, nobody removes the replicas that miss committed records.</summary>
    [Fact]
    public void Nobody_is_eligible_from_before_the_feature_was_turned_off()
    {
        ControllerContext controller = new();
        long first = controller.AddBroker(0);
        controller.AddBroker(1);
        Assert.Equal(0, controller.CreateTopic("t", replicationFactor: 2).ErrorCode);
        SetMinimum(controller, ConfigResourceType.Topic, "t", "2");
        controller.Heartbeat(0, first, wantFence: true);
        Assert.Equal(new BrokerId(0), Assert.Single(controller.Partition("t").Elr));

        SetFeature(controller, level: 0);
        SetFeature(controller, level: 1);

        Assert.Empty(controller.Partition("t").Elr);
    }

    /// <summary>It has all committed records, so it need not wait for the others.</summary>
    [Fact]
    public void The_last_replica_in_sync_leads_again_when_it_returns()
    {
        ControllerContext controller = new();
        long[] epochs = [controller.AddBroker(0), controller.AddBroker(1)];
        Assert.Equal(0, controller.CreateTopic("t", replicationFactor: 2).ErrorCode);
        SetMinimum(controller, ConfigResourceType.Topic, "t", "2");
        controller.Heartbeat(0, epochs[0], wantFence: true);
        controller.Heartbeat(1, epochs[1], wantFence: true);
        Assert.False(controller.Partition("t").HasLeader);

        controller.Heartbeat(1, epochs[1]);

        Assert.Equal(new BrokerId(1), controller.Partition("t").Leader);
        Assert.Equal(LeaderRecoveryState.Recovered, controller.Partition("t").LeaderRecoveryState);
    }

    /// <summary>Others may have led since, so it would be elected although it lacks their records.</summary>
    [Fact]
    public void A_last_leader_from_before_the_feature_was_turned_off_is_forgotten()
    {
        ControllerContext controller = new();
        long[] epochs = [controller.AddBroker(0), controller.AddBroker(1)];
        Assert.Equal(0, controller.CreateTopic("t", replicationFactor: 2).ErrorCode);
        controller.Heartbeat(0, epochs[0], wantFence: true);
        controller.Heartbeat(1, epochs[1], wantFence: true);
        SetFeature(controller, level: 0);
        controller.Heartbeat(1, epochs[1]);
        Assert.Equal(new BrokerId(1), controller.Partition("t").Leader);
        Assert.NotEmpty(controller.Partition("t").LastKnownElr);

        SetFeature(controller, level: 1);

        Assert.Empty(controller.Partition("t").LastKnownElr);
    }

    /// <summary>It may have lost records that the other one still has.</summary>
    [Fact]
    public void Without_the_feature_a_replica_that_lost_power_is_not_eligible_either()
    {
        ControllerContext controller = new();
        long[] epochs = [controller.AddBroker(0), controller.AddBroker(1)];
        Assert.Equal(0, controller.CreateTopic("t", replicationFactor: 2).ErrorCode);
        SetMinimum(controller, ConfigResourceType.Topic, "t", "2");
        controller.Heartbeat(0, epochs[0], wantFence: true);
        controller.Heartbeat(1, epochs[1], wantFence: true);
        Assert.Equal(2, controller.Partition("t").Elr.Length);
        SetFeature(controller, level: 0);

        controller.Pass(TimeSpan.FromMinutes(1));
        long again = controller.Register(0, previousEpoch: -1).Response.BrokerEpoch;
        Assert.False(controller.Heartbeat(0, again).Response.IsFenced);
        Assert.Equal(BrokerId.None, controller.Partition("t").Leader);
        controller.Heartbeat(1, epochs[1]);
        Assert.Equal(new BrokerId(1), controller.Partition("t").Leader);
    }

    [Fact]
    public void A_sole_replica_that_was_down_when_the_feature_was_enabled_leads_after_a_crash()
    {
        ControllerContext controller = new(bootstrap: ControllerContext.AllFeatures(withElr: false));
        long epoch = controller.AddBroker(0);
        Assert.Equal(0, controller.CreateTopic("t", replicationFactor: 1).ErrorCode);
        controller.Heartbeat(0, epoch, wantFence: true);
        SetFeature(controller, level: 1);
        controller.Pass(TimeSpan.FromMinutes(1));

        controller.Heartbeat(0, controller.Register(0, previousEpoch: -1).Response.BrokerEpoch);

        Assert.Equal(new BrokerId(0), controller.Partition("t").Leader);
    }

    private static void SetFeature(ControllerContext controller, short level)
    {
        UpdateFeaturesRequest request = new();
        request.FeatureUpdates.Add(new()
        {
            Feature = Feature.EligibleLeaderReplicasName,
            MaxVersionLevel = level,
            UpgradeType = (sbyte)(level == 0 ? 2 : 1),
        });
        Assert.Equal(0, controller.Run(new UpdateFeaturesCommand(request)).Response.ErrorCode);
    }

    private static void SetMinimum(ControllerContext controller, ConfigResourceType type, string name, string value)
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new() { ResourceType = (sbyte)type, ResourceName = name });
        request.Resources[0].Configs.Add(new() { Name = "min.insync.replicas", Value = value });
        Assert.Equal(0, controller.Run(new IncrementalAlterConfigsCommand(request)).Response.Responses[0].ErrorCode);
    }
}
