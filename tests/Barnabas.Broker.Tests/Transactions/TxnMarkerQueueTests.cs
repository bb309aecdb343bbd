using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Simulation;

namespace Barnabas.Broker.Tests;

public sealed class TxnMarkerQueueTests
{
    /// <summary>Apache Kafka answers in the order of its hash table.</summary>
    [Fact]
    public void Results_belong_to_the_producer_that_they_name()
    {
        SimulatedWorld world = new(1);
        Peers peers = new();
        TxnMarkerQueue queue = new(peers.Send, world.AddNode("node").Start().Scheduler.CreateMailbox("markers"));
        Outcome blocker = Add(queue, producerId: 999, partition: 9);
        Outcome first = Add(queue, producerId: 1001, partition: 0);
        Outcome second = Add(queue, producerId: 1000, partition: 0);

        peers.Answer(static marker => ErrorCode.None);
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(ErrorCode.None, blocker.Error);
        peers.Answer(static marker => marker.ProducerId == 1000 ? ErrorCode.NotEnoughReplicas : ErrorCode.None);
        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal((ErrorCode.None, ErrorCode.NotEnoughReplicas), (first.Error, second.Error));
    }

    /// <summary>
    /// The coordinator has moved away and back meanwhile: another one has ended the first transaction. Its late marker
    /// is refused, which says nothing about that of the second one.
    /// </summary>
    [Fact]
    public void A_marker_does_not_get_the_result_of_an_earlier_one_of_its_producer()
    {
        SimulatedWorld world = new(1);
        Peers peers = new();
        TxnMarkerQueue queue = new(peers.Send, world.AddNode("node").Start().Scheduler.CreateMailbox("markers"));
        Add(queue, producerId: 999, partition: 9);
        Outcome late = Add(queue, producerId: 1000, partition: 0, epoch: 11);
        Outcome current = Add(queue, producerId: 1000, partition: 0, epoch: 12);

        for (int request = 0; request < 3; request++)
        {
            peers.Answer(static marker =>
                marker.ProducerEpoch == 11 ? ErrorCode.InvalidProducerEpoch : ErrorCode.NotLeaderOrFollower);
            world.RunFor(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(
            (ErrorCode.InvalidProducerEpoch, ErrorCode.NotLeaderOrFollower), (late.Error, current.Error));
    }

    private static Outcome Add(TxnMarkerQueue queue, long producerId, int partition, short epoch = 1)
    {
        Outcome outcome = new();
        EndedTransaction transaction = new(
            $"{producerId}",
            new ProducerIdAndEpoch(producerId, epoch),
            1,
            true,
            2,
            [new TopicPartition("t", partition)]);
        PendingCompleteTxn pending = new(transaction, outcome);
        queue.Add(pending, [0]);
        pending.OnQueued();
        return outcome;
    }

    private sealed class Outcome : IReplyTo<ErrorCode[]>
    {
        public ErrorCode? Error { get; private set; }

        public void Reply(ErrorCode[] response) => Error = Assert.Single(response);
    }

    private sealed class Peers
    {
        private WriteTxnMarkersRequest? _request;
        private IReplyTo<WriteTxnMarkersResponse?>? _replyTo;

        public void Send(WriteTxnMarkersRequest request, IReplyTo<WriteTxnMarkersResponse?> replyTo) =>
            (_request, _replyTo) = (request, replyTo);

        /// <summary>Answers the markers in reverse order.</summary>
        public void Answer(Func<WriteTxnMarkersRequest.WritableTxnMarker, ErrorCode> errorOf)
        {
            WriteTxnMarkersResponse response = new();
            foreach (WriteTxnMarkersRequest.WritableTxnMarker marker in _request!.Markers.AsEnumerable().Reverse())
            {
                response.Markers.Add(new()
                {
                    ProducerId = marker.ProducerId,
                    Topics = [.. marker.Topics.Select(topic => new WriteTxnMarkersResponse.WritableTxnMarkerTopicResult
                    {
                        Name = topic.Name,
                        Partitions = [.. topic.PartitionIndexes.Select(
                            index => new WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult
                            {
                                PartitionIndex = index,
                                ErrorCode = (short)errorOf(marker),
                            })],
                    })],
                });
            }

            _replyTo!.Reply(response);
        }
    }
}
