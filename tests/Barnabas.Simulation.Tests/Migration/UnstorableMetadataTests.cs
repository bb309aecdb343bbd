using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>Brokers in ZooKeeper mode never run with an acknowledged change that they cannot read.</summary>
public sealed class UnstorableMetadataTests
{
    private readonly MigrationRig _rig = new MigrationRig().InDualWrite();

    [Theory]
    [InlineData("team/b", ErrorCode.InvalidRequest)]
    [InlineData("..", ErrorCode.InvalidRequest)]
    [InlineData("team-b", ErrorCode.None)]
    public void An_ACL_needs_a_znode(string group, ErrorCode expected)
    {
        Assert.Equal(expected, Deny(group));
        _rig.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(expected == ErrorCode.None ? 1 : 0, _rig.Image.Acls.Count);
    }

    [Fact]
    public void A_password_needs_the_secret()
    {
        IncrementalAlterConfigsRequest.AlterableConfig change =
            new() { Name = "listener.name.plaintext.ssl.key.password", Value = "secret" };
        IncrementalAlterConfigsRequest request = new()
        {
            Resources =
                [new() { ResourceType = (sbyte)ConfigResourceType.Broker, ResourceName = "11", Configs = [change] }],
        };

        IncrementalAlterConfigsResponse response =
            _rig.Ask<IncrementalAlterConfigsResponse>(request, 1, static told => told.Responses[0].ErrorCode);

        Assert.Contains("password.encoder.secret", response.Responses[0].ErrorMessage);
    }

    [Fact]
    public void A_controller_refuses_a_value_for_which_Kafka_3_would_ignore_all_others()
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new() { ResourceType = (sbyte)ConfigResourceType.Broker, ResourceName = "" });
        request.Resources[0].Configs.Add(new() { Name = "log.cleaner.threads", Value = "0" });

        IncrementalAlterConfigsResponse response =
            _rig.Ask<IncrementalAlterConfigsResponse>(request, 1, static told => told.Responses[0].ErrorCode);

        Assert.Contains("at least 1", response.Responses[0].ErrorMessage);
    }

    [Fact]
    public void No_broker_returns_to_ZooKeeper_mode_while_there_is_such_an_ACL()
    {
        _rig.Brokers.ForEach(static broker => broker.Start(isZooKeeperMode: false));
        _rig.Until(() => MigrationRules.ZooKeeperBrokers(_rig.Image).Count == 0);
        Assert.Equal(ErrorCode.None, Deny("team/b"));

        _rig.Brokers[0].Start();
        _rig.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(-1, _rig.Brokers[0].Epoch);
        _rig.Brokers[0].Start(isZooKeeperMode: false);
        _rig.Until(() => _rig.Brokers[0].Epoch >= 0);
    }

    [Fact]
    public void Unknown_children_of_deleted_znodes_do_not_block_the_writes()
    {
        const string Acls = "/kafka-acl/Group/team";
        const string Topic = "/brokers/topics/prices";
        Assert.Equal(ErrorCode.None, Deny("team"));
        _rig.Until(() => _rig.Store.Get(Acls) is not null);
        _rig.Store.Put($"{Acls}/note/text", "x");
        _rig.Store.Put($"{Topic}/owner", "x");
        DeleteAclsRequest request = new();
        request.Filters.Add(new()
        {
            ResourceTypeFilter = 1,
            ResourceNameFilter = null,
            PatternTypeFilter = 1,
            PrincipalFilter = null,
            HostFilter = null,
            Operation = 1,
            PermissionType = 1,
        });

        _rig.Ask<DeleteAclsResponse>(request, 3, static told => told.FilterResults[0].ErrorCode);
        _rig.Ask<DeleteTopicsResponse>(
            new DeleteTopicsRequest { TopicNames = ["prices"] }, 5, static told => told.Responses[0].ErrorCode);

        _rig.Until(() => _rig.Store.Get(Acls) is null && _rig.Store.Get(Topic) is null);
        Assert.Equal(2, _rig.Store.Children("/kafka-acl-changes").Count);
    }

    private ErrorCode Deny(string group)
    {
        CreateAclsRequest.AclCreation acl = new()
        {
            ResourceType = (sbyte)ResourceType.Group,
            ResourceName = group,
            Principal = "User:alice",
            Host = "*",
            Operation = (sbyte)AccessOperation.Read,
            PermissionType = (sbyte)AclPermissionType.Deny,
        };
        return (ErrorCode)_rig.Ask<CreateAclsResponse>(
            new CreateAclsRequest { Creations = [acl] }, 3, static told => told.Results[0].ErrorCode)
            .Results[0].ErrorCode;
    }
}
