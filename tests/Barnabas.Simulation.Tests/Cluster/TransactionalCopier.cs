using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Consumes, processes and produces in transactions (KIP-890): copies records to another topic, and commits the
/// consumed offsets in the same transaction. At the end each value must have been copied exactly once. An instance that
/// was fenced, or does not know the result of its transaction, starts again like a restarted application.
/// </summary>
internal sealed class TransactionalCopier(
    ClusterClient client,
    PartitionReader source,
    int number,
    TimeProvider time,
    SimulatedRandom random,
    Findings findings)
{
    public const string Target = "copies";
    public const int TargetPartitions = 2;

    /// <summary>Brokers remember the last five batches of a producer.</summary>
    private const int RecordsMax = 5;

    private readonly string _id = $"copier-{number}";
    private readonly RecordBatchBuilder _builder = new(SimulatedBroker.Codecs, 4096);
    private TransactionSession? _session;
    private long _position;
    private int _scale = 1;

    /// <summary>The number of transactions with a confirmed commit.</summary>
    public int Committed { get; private set; }

    /// <summary>All records of the source were copied and committed.</summary>
    public bool IsDone => source.IsAtEnd && _position >= EndOfSource;

    private long EndOfSource => source.Seen.Count == 0 ? 0 : source.Seen[^1].Offset + 1;

    private TransactionSession Session => _session ??= new(client, _id, random, findings, Begin);

    public void Begin() => Session.Begin(FindPosition);

    /// <summary>The faults are over: the rest is copied in larger batches.</summary>
    public void Hurry() => _scale = 20;

    /// <summary>The offset at which the last committed transaction of any instance ended.</summary>
    private void FindPosition()
    {
        OffsetFetchRequest request = new()
        {
            Groups = [new() { GroupId = _id, Topics = [new() { Name = "t", PartitionIndexes = [number] }] }],
            RequireStable = true,
        };
        Session.AskCoordinator<OffsetFetchResponse>(CoordinatorType.Group, request, 8, FindPosition, ErrorOf, answer =>
        {
            _position = Math.Max(0, answer.Groups[0].Topics[0].Partitions[0].CommittedOffset);
            Copy();
        });
    }

    private void Copy()
    {
        int first = source.Seen.FindIndex(record => record.Offset >= _position);
        if (first < 0)
        {
            client.Later(50, 200, Copy);
            return;
        }

        int count = Math.Min(_scale * (1 + random.Next(RecordsMax)), source.Seen.Count - first);
        List<(long Offset, long Value)> records = source.Seen.GetRange(first, count);
        List<TransactionBatch> batches = ToBatches(records.Select(static record => record.Value));
        long position = records[^1].Offset + 1;
        if (!random.OneIn(8))
        {
            Session.Write(Target, batches, () => Session.AddOffsets(() => CommitOffset(position)));
            return;
        }

        int waits = random.Next(batches.Count + 1);
        Session.Write(Target, batches[..waits], () =>
        {
            Session.Abandon(Target, batches[waits..]);
            End(position, commits: false);
        });
    }

    private List<TransactionBatch> ToBatches(IEnumerable<long> values)
    {
        List<TransactionBatch> batches = [];
        foreach (IGrouping<int, long> place in values.GroupBy(PlaceOf))
        {
            foreach (long[] part in place.Chunk(_scale * (1 + random.Next(RecordsMax))))
            {
                batches.Add(new TransactionBatch(
                    place.Key, part.Length, template => Values.ToBatch(_builder, template, part, time)));
            }
        }

        return batches;
    }

    private void CommitOffset(long position)
    {
        TxnOffsetCommitRequest request = new()
        {
            TransactionalId = _id,
            GroupId = _id,
            ProducerId = Session.Producer.ProducerId,
            ProducerEpoch = Session.Producer.Epoch,
            Topics =
            [
                new() { Name = "t", Partitions = [new() { PartitionIndex = number, CommittedOffset = position }] },
            ],
        };
        Session.AskCoordinator<TxnOffsetCommitResponse>(
            CoordinatorType.Group,
            request,
            (short)(client.UsesZooKeeper ? 4 : 5),
            () => CommitOffset(position),
            static answer => answer.Topics[0].Partitions[0].ErrorCode,
            _ => End(position, commits: !random.OneIn(8)));
    }

    private void End(long position, bool commits) => Session.End(commits, mayGiveUp: true, () =>
    {
        _position = commits ? position : _position;
        Committed += commits ? 1 : 0;
        client.Later(0, 200, Copy);
    });

    public static int PlaceOf(long value) => (int)(value % TargetPartitions);

    private static short ErrorOf(OffsetFetchResponse answer) => answer.Groups[0].ErrorCode != 0
        ? answer.Groups[0].ErrorCode
        : answer.Groups[0].Topics[0].Partitions[0].ErrorCode;
}
