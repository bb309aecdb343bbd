using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// An idempotent producer that writes unique values to one partition with acks=all: each batch is repeated until it is
/// acknowledged. At the end the partition must contain every value once and in order.
/// </summary>
internal sealed class ClusterProducer(
    ClusterClient client,
    string topic,
    int partition,
    InSyncWatch inSync,
    TimeProvider time,
    SimulatedRandom random,
    Findings findings)
{
    private const short Version = 12;
    private const int RecordsMax = 3;

    private readonly RecordBatchBuilder _builder = new(SimulatedBroker.Codecs, 4096);
    private ProducerIdAndEpoch _id = ProducerIdAndEpoch.None;
    private int _sequence;
    private List<long> _unanswered = [];
    private long _made;

    /// <summary>Offset and value, in the order in which they were acknowledged.</summary>
    public List<(long Offset, long Value)> Acknowledged { get; } = [];

    public string Topic => topic;

    public int Partition => partition;

    public string Name { get; } = $"{topic}-{partition}";

    /// <summary>It creates no new values.</summary>
    public bool IsStopped { get; set; }

    public bool IsDone => IsStopped && _unanswered.Count == 0;

    public void Begin()
    {
        InitProducerIdRequest request = new() { TransactionalId = null, TransactionTimeoutMs = int.MaxValue };
        client.Ask<InitProducerIdResponse>(client.Any, request, 4, answer =>
        {
            if (answer is not { ErrorCode: 0 })
            {
                client.Later(20, 100, Begin);
                return;
            }

            _id = new ProducerIdAndEpoch(answer.ProducerId, answer.ProducerEpoch);
            Write();
        });
    }

    private void Write()
    {
        if (_unanswered.Count == 0)
        {
            if (IsStopped)
            {
                return;
            }

            int count = 1 + random.Next(RecordsMax);
            _unanswered = [.. Enumerable.Range(0, count).Select(_ => Values.New(partition, ++_made))];
        }

        if (client.Leader(topic, partition) is not { } leader)
        {
            client.Later(20, 50, Write);
            return;
        }

        RecordBatchTemplate template = new() { Producer = _id, BaseSequence = _sequence };
        byte[] records = Values.ToBatch(_builder, template, _unanswered, time);
        ProduceRequest request = new()
        {
            Acks = -1,
            TimeoutMs = 2000,
            TopicData = [new() { Name = topic, PartitionData = [new() { Index = partition, Records = records }] }],
        };
        MonotonicTime sentAt = inSync.Now;
        client.Ask<ProduceResponse>(leader, request, Version, answer => Take(answer, sentAt));
    }

    private void Take(ProduceResponse? answer, MonotonicTime sentAt)
    {
        ProduceResponse.PartitionProduceResponse? result = answer?.Responses[0].PartitionResponses[0];
        if (result is { ErrorCode: 0 })
        {
            inSync.OnAcknowledged(result.BaseOffset, sentAt);
            long last = Acknowledged.Count == 0 ? -1 : Acknowledged[^1].Offset;
            findings.Require(
                result.BaseOffset > last, $"{Name}: {result.BaseOffset} was acknowledged after {last} (I-29)");
            Acknowledged.AddRange(_unanswered.Select((value, index) => (result.BaseOffset + index, value)));
            _sequence += _unanswered.Count;
            _unanswered = [];
            client.Later(0, 200, Write);
            return;
        }

        ErrorCode error = (ErrorCode)(result?.ErrorCode ?? 0);
        findings.Require(
            result is null || error.IsRetriable(), $"{Name}: refused with {error} {result?.ErrorMessage}");
        client.Forget();
        client.Later(20, 100, Write);
    }
}
