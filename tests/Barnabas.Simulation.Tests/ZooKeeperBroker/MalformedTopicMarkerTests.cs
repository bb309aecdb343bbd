using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>A transaction ends at a coordinator that has started while the znode of its topic was malformed.</summary>
public sealed class MalformedTopicMarkerTests
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(10);

    private readonly BrokerRig _rig =
        new BrokerRig(1, "transaction.state.log.num.partitions=1\ntransaction.state.log.min.isr=1").Start();

    private readonly string _path = ZnodePaths.Topic(BrokerRig.Topic);
    private readonly byte[] _correct;

    public MalformedTopicMarkerTests()
    {
        _rig.Tree.Put(ZnodePaths.Topic("__transaction_state"), """{"version":1,"partitions":{"0":[1]}}""");
        Assert.Equal(ErrorCode.None, _rig.CreateTopic(1, [1]));
        _rig.World.RunFor(Long);
        // The first request only makes the broker ask for a block of producer ids.
        InitProducer();
        _rig.World.RunFor(Long);
        InitProducerIdResponse producer = InitProducer();
        Assert.Equal(0, producer.ErrorCode);
        AddPartitionsToTxnRequest addition = new()
        {
            V3AndBelowTransactionalId = "x",
            V3AndBelowProducerId = producer.ProducerId,
            V3AndBelowProducerEpoch = producer.ProducerEpoch,
            V3AndBelowTopics = [new() { Name = BrokerRig.Topic, Partitions = [0] }],
        };
        _rig.Ask<AddPartitionsToTxnResponse>(1, addition, 3);
        _correct = _rig.Tree.Get(_path)!.Data!;
        _rig.Close(1);
        _rig.Tree.Put(_path, "{oops");
        _rig.Start(1);
        EndTxnRequest commit = new()
        {
            TransactionalId = "x",
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            Committed = true,
        };
        Assert.Equal(0, _rig.Ask<EndTxnResponse>(1, commit, 3).ErrorCode);
        _rig.World.RunFor(Long);
    }

    [Fact]
    public void The_marker_is_written_after_the_repair()
    {
        _rig.Tree.Put(_path, _correct, default);
        _rig.World.RunFor(Long);

        Assert.Equal(1, _rig.Offset(1, -1));
        Assert.Equal(0, InitProducer().ErrorCode);
    }

    [Fact]
    public void It_is_given_up_when_the_znode_is_removed()
    {
        Assert.Equal((short)ErrorCode.ConcurrentTransactions, InitProducer().ErrorCode);

        _rig.Tree.Delete(_path);
        _rig.World.RunFor(Long);

        Assert.Equal(0, InitProducer().ErrorCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_restore_it_waits_for_a_missing_topic_until_the_pause_ends(bool isAdded)
    {
        _rig.Close(1);
        _rig.Tree.Delete(_path);
        _rig.Tree.Delete(ZnodePaths.Extensions);
        _rig.Start(1);
        _rig.World.RunFor(Long);
        Assert.Equal((short)ErrorCode.ConcurrentTransactions, InitProducer().ErrorCode);

        if (isAdded)
        {
            _rig.Tree.Put(_path, _correct, default);
            _rig.World.RunFor(Long);
            Assert.Equal(1, _rig.Offset(1, -1));
        }
        else
        {
            _rig.Tree.Delete(ZnodePaths.RetentionPaused);
            _rig.World.RunFor(Long);
        }

        Assert.Equal(0, InitProducer().ErrorCode);
    }

    private InitProducerIdResponse InitProducer() => _rig.Ask<InitProducerIdResponse>(
        1, new InitProducerIdRequest { TransactionalId = "x", TransactionTimeoutMs = 600_000 }, 2);
}
