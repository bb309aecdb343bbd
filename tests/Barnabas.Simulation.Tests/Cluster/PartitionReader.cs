using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Reads a partition from its start like a consumer with <c>read_committed</c>, and keeps the records: an offset must
/// never contain anything else (I-10). If its next record was deleted, it continues at the start of the log.
/// </summary>
/// <param name="client">Finds the leader.</param>
/// <param name="topic">The topic of the partition.</param>
/// <param name="partition">Its number.</param>
/// <param name="findings">What is wrong.</param>
/// <param name="pauseMsMax">The longest pause between two fetches.</param>
/// <param name="deleted">Which records may be gone, and which must be; null if none may.</param>
/// <param name="replica">The broker to read from; null for the leader.</param>
internal sealed class PartitionReader(
    ClusterClient client,
    string topic,
    int partition,
    Findings findings,
    int pauseMsMax = 20,
    DeletedRecords? deleted = null,
    SimulatedClient? replica = null)
{
    private const short Version = 12;
    private const sbyte ReadCommitted = 1;
    private const int Consumer = -1;
    private const int AnyReplica = -2;
    private const long Earliest = -2;

    private readonly List<(long From, long To)> _missed = [];

    public string Name { get; } = $"{topic}-{partition}{(replica is null ? "" : $" at {replica.Name}")}";

    /// <summary>Offset and value, in the order of the log.</summary>
    public List<(long Offset, long Value)> Seen { get; } = [];

    /// <summary>The next offset to read.</summary>
    public long Position { get; private set; }

    /// <summary>The last stable offset in the last response.</summary>
    public long Stable { get; private set; } = -1;

    public long HighWatermark { get; private set; } = -1;

    public long LogStart { get; private set; }

    /// <summary>It has read everything up to the end in the last response, and no transaction is open.</summary>
    public bool IsAtEnd => Stable >= 0 && Position >= HighWatermark;

    /// <summary>The number of responses.</summary>
    public int Answers { get; private set; }

    /// <summary>True if the record was deleted before it could be read.</summary>
    public bool HasMissed(long offset) => _missed.Exists(gap => gap.From <= offset && offset < gap.To);

    public void Read()
    {
        if (client.Leader(topic, partition, out int epoch) is not { } leader)
        {
            client.Later(20, 50, Read);
            return;
        }

        FetchRequest request = new()
        {
            MaxWaitMs = 1000,
            MinBytes = 1,
            MaxBytes = 1 << 20,
            IsolationLevel = ReadCommitted,
            Topics =
            [
                new()
                {
                    Topic = topic,
                    Partitions =
                    [
                        new()
                        {
                            Partition = partition,
                            CurrentLeaderEpoch = epoch,
                            FetchOffset = Position,
                            PartitionMaxBytes = 1 << 20,
                        },
                    ],
                },
            ],
        };
        int broker = client.IdOf(replica ?? leader);
        long start = deleted?.StartAt(broker) ?? 0;
        client.Ask<FetchResponse>(replica ?? leader, request, Version, answer => Take(answer, broker, start));
    }

    private void Take(FetchResponse? answer, int broker, long start)
    {
        FetchResponse.PartitionData? data = answer?.Responses is [{ Partitions: [var only] }] ? only : null;
        if (data is not { ErrorCode: 0 })
        {
            ErrorCode error = (ErrorCode)(data?.ErrorCode ?? answer?.ErrorCode ?? 0);
            if (error == ErrorCode.OffsetOutOfRange && deleted?.Requested > Position)
            {
                FindStart(deleted);
                return;
            }

            findings.Require(
                error == ErrorCode.None || error.IsRetriable(), $"{Name}: a reader at {Position} is told {error}");
            client.Forget();
            client.Later(20, 100, Read);
            return;
        }

        (LogStart, Stable, HighWatermark) = (data.LogStartOffset, data.LastStableOffset, data.HighWatermark);
        // The broker may have been restarted before it got the request.
        start = Math.Min(start, deleted?.StartAt(broker) ?? 0);
        findings.Require(LogStart >= start, $"{Name}: starts at {LogStart} on {broker}, and before at {start} (I-28)");
        deleted?.See(broker, LogStart);
        findings.Require(Stable <= HighWatermark, $"{Name}: stable to {Stable}, committed to {HighWatermark} (I-04)");
        long next = CommittedRecords.Read(data, Position, Seen, findings, Name);
        // Without records, the response may have lower offsets than the reader has seen: from a leader that was just
        // elected.
        findings.Require(
            next == Position || next <= Stable, $"{Name}: read to {next}, stable to {Stable} (I-10)");
        Position = next;
        Answers++;
        client.Later(0, pauseMsMax, Read);
    }

    private void FindStart(DeletedRecords deletions)
    {
        if (client.Leader(topic, partition, out int epoch) is not { } leader)
        {
            client.Later(20, 50, Read);
            return;
        }

        ListOffsetsRequest request = new()
        {
            ReplicaId = replica is null ? Consumer : AnyReplica,
            Topics =
            [
                new()
                {
                    Name = topic,
                    Partitions =
                        [new() { PartitionIndex = partition, CurrentLeaderEpoch = epoch, Timestamp = Earliest }],
                },
            ],
        };
        client.Ask<ListOffsetsResponse>(replica ?? leader, request, 6, answer =>
        {
            if (answer?.Topics[0].Partitions[0] is { ErrorCode: 0, Offset: var start } && start > Position)
            {
                findings.Require(
                    start <= deletions.Requested,
                    $"{Name}: starts at {start}, deletions were requested up to {deletions.Requested} (I-07)");
                _missed.Add((Position, start));
                Position = start;
            }
            else
            {
                client.Forget();
            }

            client.Later(20, 100, Read);
        });
    }
}
