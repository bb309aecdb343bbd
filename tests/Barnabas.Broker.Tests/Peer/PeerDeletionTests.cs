using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Broker.Tests;

/// <summary>Deleting records: the answers of this node, and what can be read then, are Apache Kafka's.</summary>
[Trait("Suite", "Interop")]
[Collection(KafkaPairCollection.Name)]
public sealed class PeerDeletionTests(KafkaPair pair)
{
    [PeerFact]
    public void DeleteRecords_answers_as_Kafka_does() => pair.Compare(static ask =>
    {
        foreach ((string name, string policy) in ((string, string)[])[
            ("deleted", "delete"), ("compacted", "compact"), ("both", "compact,delete"), ("kept", "")])
        {
            CreateTopicsRequest create = new() { TimeoutMs = 10_000 };
            create.Topics.Add(new()
            {
                Name = name,
                NumPartitions = 1,
                ReplicationFactor = 1,
                Configs = [new() { Name = "cleanup.policy", Value = policy }],
            });
            ask.Prepare<CreateTopicsResponse>(create, 7);
            for (int i = 0; i < 5; i++)
            {
                Produce(ask, name);
            }

            foreach (short version in (short[])[0, 1, 2])
            {
                ask.Ask<DeleteRecordsResponse>($"{name} v{version}", Delete(name, 3), version);
            }

            foreach (long offset in (long[])[2, 11, -2, long.MinValue, 4, -1])
            {
                ask.Ask<DeleteRecordsResponse>($"{name} {offset}", Delete(name, offset), 2);
                ask.Ask<FetchResponse>($"{name} fetch after {offset}", Wire.Fetch(name, 3), 12);
            }
        }

        ask.Ask<DeleteRecordsResponse>("unknown topic", Delete("nowhere", 0), 2);
        ask.Ask<DeleteRecordsResponse>("unknown partition", Delete("deleted", 0, 9), 2);
        DeleteRecordsRequest twice = Delete("deleted", 0);
        twice.Topics.Add(Delete("deleted", 99).Topics[0]);
        ask.Ask<DeleteRecordsResponse>("twice", twice, 2);
        ask.Ask<DeleteRecordsResponse>("nothing", new DeleteRecordsRequest(), 2);
    });

    /// <summary>A new topic may not be served yet.</summary>
    private static void Produce(Dialogue ask, string topic)
    {
        ProduceRequest request = Wire.Produce(topic, TestBatch.Of(new RecordBatchTemplate(), 1_000_000, "a", "b"));
        while (ask.Prepare<ProduceResponse>(request, 9).Responses[0].PartitionResponses[0].ErrorCode != 0)
        {
            Thread.Sleep(50);
        }
    }

    private static DeleteRecordsRequest Delete(string topic, long offset, int partition = 0)
    {
        DeleteRecordsRequest request = new() { TimeoutMs = 5000 };
        request.Topics.Add(new()
        {
            Name = topic,
            Partitions = [new() { PartitionIndex = partition, Offset = offset }],
        });
        return request;
    }
}
