using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

public sealed class MetadataChangeLoggerTests
{
    private static readonly Uuid Id = new(1, 2);

    private readonly TestEvents _events = new();
    private MetadataImage _image = MetadataImage.Empty;

    [Fact]
    public void Topics_and_their_configurations_are_told_as_they_come_change_and_go()
    {
        Change(
            new TopicRecord { Name = "orders", TopicId = Id },
            Partition(0),
            Partition(1),
            Config(2, "orders", "retention.ms", "1000"));
        Change(Partition(2));
        Change(Config(2, "orders", "retention.ms", null), Config(2, "orders", "cleanup.policy", "compact"));
        Change(new RemoveTopicRecord { TopicId = Id });
        Assert.Equal(
            [
                $"Topic orders created: partitions 2, replication factor 1, id {Id}",
                "Configuration of topic orders changed: retention.ms=1000",
                "Topic orders has 3 partitions, 1 of them new",
                "Configuration of topic orders changed: cleanup.policy=compact, retention.ms removed",
                "Topic orders deleted",
            ],
            _events.Changes);
    }

    [Fact]
    public void Values_of_a_broker_may_be_secret_and_are_not_told()
    {
        Change(
            Config(4, "1", "ssl.keystore.password", "hunter2"),
            Config(4, "2", "background.threads", "5"),
            Config(4, "", "log.retention.ms", "1000"));
        Assert.Equal(
            [
                "Configuration of broker all brokers changed: log.retention.ms set",
                "Configuration of broker 1 changed: ssl.keystore.password set",
                "Configuration of broker 2 changed: background.threads set, without effect in this version",
            ],
            _events.Changes);
    }

    [Fact]
    public void Of_very_many_changes_at_once_only_some_are_told_one_by_one()
    {
        Change([.. Enumerable.Range(0, 1000).Select(static number =>
            new TopicRecord { Name = $"t{number}", TopicId = new Uuid(1, number + 2) })]);
        Assert.Equal(21, _events.Changes.Count);
        Assert.Equal("980 more topics and configurations changed", _events.Changes[^1]);
    }

    private static PartitionRecord Partition(int number) => new()
    {
        TopicId = Id,
        PartitionId = number,
        Replicas = [1],
        Isr = [1],
        Leader = 1,
    };

    private static ConfigRecord Config(sbyte type, string resource, string key, string? value) => new()
    {
        ResourceType = type,
        ResourceName = resource,
        Name = key,
        Value = value,
    };

    private void Change(params IRecordMessage[] records)
    {
        MetadataDelta delta = new(_image);
        foreach (IRecordMessage record in records)
        {
            delta.Replay(record, offset: 0);
        }

        _image = delta.Apply(0, 0, 0);
        new MetadataChangeLogger(_events).Apply(_image, delta);
    }
}
