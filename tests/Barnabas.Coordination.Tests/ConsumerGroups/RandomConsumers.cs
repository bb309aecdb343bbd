using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination.Tests;

/// <summary>
/// A consumer group whose members, topics, log and leadership behave at random under a seed, with what must always
/// hold: no partition is read by two members, and when all is quiet each is read by one.
/// </summary>
internal sealed class RandomConsumers
{
    private readonly Random _random;
    private readonly GroupWorld _world;
    private readonly List<TestConsumer> _consumers = [];
    private int _nextId;
    private int _epoch = 1;

    public RandomConsumers(int seed)
    {
        _random = new Random(seed);
        var config = new EpochGroupConfig { AssignmentIntervalMs = _random.Next(2) * 1_000 };
        _world = new GroupWorld(new GroupCoordinatorOptions { ConsumerConfig = _ => config }, seed: seed);
    }

    public void Run(int steps)
    {
        for (int i = 0; i < steps; i++)
        {
            Step();
            CheckDisjoint();
        }

        _world.Log.AppendError = ErrorCode.None;
        for (int round = 0; round < 35; round++)
        {
            _world.Pass(TimeSpan.FromSeconds(2));
            _consumers.ToList().ForEach(Beat);
            CheckDisjoint();
        }

        CheckComplete();
    }

    private void Step()
    {
        switch (_random.Next(20))
        {
            case < 3 when _consumers.Count < 6:
                Join();
                break;
            case 3 when _consumers.Count > 0:
                TestConsumer leaving = Pick();
                if (leaving.Leave(comesBack: leaving.InstanceId is not null && _random.Next(2) == 0).ErrorCode == 0)
                {
                    _consumers.Remove(leaving);
                }

                break;
            case 4 when _consumers.Count > 0:
                // It dies, or changes its mind.
                if (_random.Next(2) == 0)
                {
                    _consumers.Remove(Pick());
                }
                else
                {
                    Pick().Topics = Topics();
                }

                break;
            case 5:
                _world.Topics.Partitions[TestTopics.Orders] = _random.Next(12, 20);
                _world.Coordinator.OnTopicsChanged();
                break;
            case 6:
                _world.Log.AppendError = _random.Next(2) == 0 ? ErrorCode.None : ErrorCode.NotEnoughReplicas;
                break;
            case 7:
                _world.GainAll(new LeaderEpoch(++_epoch));
                _world.Run();
                break;
            case < 11:
                _world.Pass(TimeSpan.FromMilliseconds(_random.Next(10_000)));
                break;
            default:
                if (_consumers.Count > 0)
                {
                    Beat(Pick());
                }

                break;
        }
    }

    private void Join()
    {
        string id = $"m{_nextId++}";
        var consumer = new TestConsumer(_world, "g", id, _random.Next(3) == 0 ? $"i{_random.Next(3)}" : null)
        {
            Topics = Topics(),
            Assignor = _random.Next(4) == 0 ? "range" : null,
        };
        if (consumer.Join().ErrorCode == 0)
        {
            _consumers.Add(consumer);
        }
    }

    private string[] Topics() => _random.Next(3) switch
    {
        0 => ["orders"],
        1 => ["payments"],
        _ => ["orders", "payments"],
    };

    private TestConsumer Pick() => _consumers[_random.Next(_consumers.Count)];

    // As a client does: who is fenced stops reading and joins again.
    private void Beat(TestConsumer consumer)
    {
        ErrorCode error = (ErrorCode)consumer.Beat(request =>
            request.SubscribedTopicNames = _random.Next(4) == 0 ? [.. consumer.Topics!] : null).ErrorCode;
        if (error is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId or ErrorCode.GroupIdNotFound)
        {
            consumer.Join();
        }
        else if (error is ErrorCode.FencedInstanceId or ErrorCode.UnreleasedInstanceId)
        {
            _consumers.Remove(consumer);
        }
    }

    private void CheckDisjoint()
    {
        if (Group() is not { } group)
        {
            return;
        }

        var readers = new Dictionary<TopicIdPartition, string>();
        foreach (TestConsumer consumer in _consumers)
        {
            // One that was let go does not know it yet. It is fenced as soon as it asks or commits.
            if (group.Members.ContainsKey(consumer.Id) && consumer.Epoch > 0)
            {
                foreach (TopicIdPartition partition in consumer.Reads)
                {
                    Assert.True(readers.TryAdd(partition, consumer.Id), $"{partition} has two readers");
                }
            }
        }
    }

    private void CheckComplete()
    {
        if (_consumers.Count == 0)
        {
            return;
        }

        ConsumerGroup group = Group()!;
        Assert.Equal(EpochGroupState.Stable, group.State);
        var wanted = new SortedSet<TopicIdPartition>();
        foreach (string topic in group.Members.Values.SelectMany(static member => member.Topics))
        {
            Uuid id = _world.Topics.Ids[topic];
            wanted.UnionWith(Enumerable.Range(0, _world.Topics.PartitionCount(id)).Select(
                partition => new TopicIdPartition(id, partition)));
        }

        Assert.Equal(wanted, _consumers.SelectMany(static consumer => consumer.Reads).Order());
    }

    private ConsumerGroup? Group()
    {
        GroupShard? shard = _world.Coordinator.Shard(GroupPartition.Of("g", GroupWorld.Partitions));
        return shard is not null && shard.Groups.TryFind("g", out ConsumerGroup? group) ? group : null;
    }
}
