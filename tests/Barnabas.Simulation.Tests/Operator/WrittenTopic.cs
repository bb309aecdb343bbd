using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A topic with one partition that is written with acks=all and read all the time. Every leader must serve every
/// acknowledged record at its offset, except those that have expired or whose last copy the operator has destroyed.
/// </summary>
/// <remarks>
/// The producer is not idempotent and repeats nothing, so that it can go on after records were destroyed.
/// </remarks>
internal sealed class WrittenTopic(
    string name, ClusterClient client, SimulatedCluster cluster, TimeProvider time, Findings findings)
{
    private const short Version = 12;

    private readonly RecordBatchBuilder _builder = new(SimulatedBroker.Codecs, 4096);
    private readonly List<Acknowledgement> _acknowledged = [];
    private readonly HashSet<(long Offset, uint Crc)> _destroyed = [];
    private DateTimeOffset? _withoutFolderSince;
    private long _made;

    // The newest leadership, and how many of the acknowledged records its leader has served.
    private PartitionImage? _state;
    private (int Epoch, int Process) _reading;
    private int _served;

    public string Name => name;

    public string Folder { get; } = $"{name}-0";

    /// <summary><c>retention.ms</c>; null if records do not expire within a run.</summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>Null until the creation was acknowledged.</summary>
    public Uuid? Id { get; set; }

    /// <summary>No disk had any of its records at some time, so the operator may have to give it up.</summary>
    public bool MayStayOffline { get; set; }

    public bool IsDeleted { get; set; }

    /// <summary>Nothing is written.</summary>
    public bool IsPaused { get; set; }

    public int Acknowledged => _acknowledged.Count;

    public long LastAcknowledgedOffset => _acknowledged.Count == 0 ? -1 : _acknowledged[^1].Offset;

    public int Destroyed => _acknowledged.Count(IsDestroyed);

    /// <summary>The topic was created: begins to write and to read.</summary>
    public void Begin()
    {
        Write();
        Read();
    }

    /// <summary>These batches are on no disk any more. Returns how many of them were acknowledged.</summary>
    public int OnDestroyed(IEnumerable<StoredBatch> batches)
    {
        int before = Destroyed;
        _destroyed.UnionWith(batches.Select(static batch => (batch.Start, batch.Crc)));
        return Destroyed - before;
    }

    /// <summary>Whoever leads from now on serves an empty log in place of a lost one.</summary>
    public void OnLastFolderDestroyed() => _withoutFolderSince ??= time.GetUtcNow();

    /// <summary>A folder has come back with a snapshot.</summary>
    public void OnFolderRestored() => _withoutFolderSince = null;

    /// <summary>The operator has decided to continue with what is left.</summary>
    public void OnLossAccepted() => _withoutFolderSince = null;

    /// <summary>False for a broker whose replica was moved away: what it may still have is no copy any more.</summary>
    public bool IsOn(SimulatedBroker node)
    {
        FindLeader();
        return _state?.Replicas.Contains(new BrokerId(node.Id)) ?? true;
    }

    /// <summary>
    /// Reads everything again. The returned condition holds when that is done and a new record was written and read.
    /// </summary>
    public Func<bool> Audit()
    {
        int before = _acknowledged.Count;
        _reading = default;
        return () => _reading != default && _served > before;
    }

    private void Write()
    {
        if (IsDeleted)
        {
            return;
        }

        if (IsPaused || client.Leader(name, 0) is not { } leader)
        {
            client.Later(100, 300, Write);
            return;
        }

        byte[] batch = Values.ToBatch(_builder, new RecordBatchTemplate(), [++_made], time);
        Acknowledgement sent = new(Offset: -1, _made, new RecordBatch(batch).Crc, time.GetUtcNow());
        ProduceRequest request = new()
        {
            Acks = -1,
            TimeoutMs = 2000,
            TopicData = [new() { Name = name, PartitionData = [new() { Index = 0, Records = batch }] }],
        };
        client.Ask<ProduceResponse>(leader, request, client.ProduceVersion, answer =>
        {
            if (answer?.Responses[0].PartitionResponses[0] is { ErrorCode: 0 } result)
            {
                OnAcknowledged(sent with { Offset = result.BaseOffset }, client.IdOf(leader));
            }
            else
            {
                client.Forget();
            }

            client.Later(20, 400, Write);
        });
    }

    private void OnAcknowledged(Acknowledgement record, int leader)
    {
        if (record.SentAt > _withoutFolderSince)
        {
            findings.Add($"{Folder}: node {leader} takes records although all replicas were destroyed");
        }
        else if (_acknowledged.FindLast(IsRequired) is { } last && last.Offset >= record.Offset)
        {
            findings.Add($"{Folder}: node {leader} acknowledges offset {record.Offset}, after {last.Offset} earlier");
        }

        _acknowledged.Add(record);
        FindLeader();
    }

    /// <summary>A former leader may have less, so the reader asks only the newest that any node has known.</summary>
    private void FindLeader()
    {
        // Also what the last process of a node knew that is down now.
        foreach (SimulatedBroker node in cluster.Nodes)
        {
            if (node.Image.Topics.TryGet(name, out TopicImage? topic)
                && topic.TryGetPartition(0, out PartitionImage? known)
                && (_state is null || Age(known).CompareTo(Age(_state)) >= 0))
            {
                _state = known;
            }
        }
    }

    /// <summary>After a restore of ZooKeeper only the leader epoch keeps rising.</summary>
    private static (int, int) Age(PartitionImage state) => (state.LeaderEpoch.Value, state.PartitionEpoch);

    private void Read()
    {
        if (IsDeleted)
        {
            return;
        }

        FindLeader();
        if (_state is not { HasLeader: true } state)
        {
            client.Later(100, 300, Read);
            return;
        }

        (int, int) reading = (state.LeaderEpoch.Value, cluster.Nodes[state.Leader.Value - 1].Starts);
        (_served, _reading) = (reading == _reading ? _served : 0, reading);
        while (_served < _acknowledged.Count && !IsRequired(_acknowledged[_served]))
        {
            _served++;
        }

        if (_served == _acknowledged.Count && _withoutFolderSince is null)
        {
            client.Later(200, 600, Read);
            return;
        }

        long from = _served < _acknowledged.Count ? _acknowledged[_served].Offset : 0;
        FetchRequest.FetchPartition partition =
            new() { CurrentLeaderEpoch = state.LeaderEpoch.Value, FetchOffset = from, PartitionMaxBytes = 1 << 20 };
        FetchRequest request =
            new() { MaxBytes = 1 << 20, Topics = [new() { Topic = name, Partitions = [partition] }] };
        DateTimeOffset sentAt = time.GetUtcNow();
        client.Ask<FetchResponse>(client.Broker(state.Leader), request, Version, answer =>
        {
            int before = _served;
            if (answer?.Responses is [{ Partitions: [var data] }] && reading == _reading)
            {
                Compare(data, from, state.Leader, sentAt);
            }

            bool isBehind = _served > before && _served < _acknowledged.Count - 5;
            client.Later(isBehind ? 0 : 200, isBehind ? 1 : 600, Read);
        });
    }

    private void Compare(FetchResponse.PartitionData data, long from, BrokerId leader, DateTimeOffset sentAt)
    {
        ErrorCode error = (ErrorCode)data.ErrorCode;
        if (error is ErrorCode.None or ErrorCode.OffsetOutOfRange && sentAt > _withoutFolderSince)
        {
            findings.Add($"{Folder}: node {leader} serves it although all replicas were destroyed");
            return;
        }

        if (error == ErrorCode.OffsetOutOfRange && IsRequired(_acknowledged[_served]))
        {
            findings.Add($"{Folder}: the acknowledged offset {from} is out of range on node {leader}");
        }

        if (error != ErrorCode.None)
        {
            return;
        }

        List<(long Offset, long Value)> seen = [];
        long next = CommittedRecords.Read(data, from, seen, findings, Folder);
        for (; _served < _acknowledged.Count && _acknowledged[_served].Offset < next; _served++)
        {
            Acknowledgement record = _acknowledged[_served];
            if (IsRequired(record) && !seen.Contains((record.Offset, record.Value)))
            {
                findings.Add($"{Folder}: node {leader} lacks the record that was acknowledged at {record.Offset}");
                return;
            }
        }
    }

    private bool IsDestroyed(Acknowledgement record) => _destroyed.Contains((record.Offset, record.Crc));

    private bool IsRequired(Acknowledgement record) =>
        !IsDestroyed(record) && !(time.GetUtcNow() - record.SentAt >= Retention);

    private sealed record Acknowledgement(long Offset, long Value, uint Crc, DateTimeOffset SentAt);
}
