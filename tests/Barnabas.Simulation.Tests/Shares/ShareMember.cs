using System.Buffers.Binary;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A share consumer that has a session with one leader at a time. It accepts, releases, rejects and renews records,
/// keeps some for later, is sometimes too slow for its locks, and ends its sessions in all possible ways.
/// </summary>
internal sealed class ShareMember(
    ClusterClient client, ShareMembership membership, ShareLedger ledger, SimulatedRandom random, Findings findings)
{
    private const short Version = 2;

    // Whether there is a record at each offset that it holds.
    private readonly SortedDictionary<(TopicIdPartition Partition, long Offset), bool> _held = [];
    private SimulatedClient _broker = null!;
    private List<TopicIdPartition> _partitions = [];
    private ShareLedger.Session _session = null!;
    private string _id = "";
    private int _epoch;
    private bool _isIdle;

    /// <summary>It is neither killed nor slow any more.</summary>
    public bool IsReliable { get; set; }

    public bool IsStopped { get; set; }

    /// <summary>Opens a session with the leader of one of its partitions.</summary>
    public void Work()
    {
        if (IsStopped)
        {
            return;
        }

        List<TopicIdPartition> assigned = membership.Assigned;
        if (assigned.Count == 0 || LeaderOf(assigned[random.Next(assigned.Count)]) is not { } leader)
        {
            client.Later(20, 100, Work);
            return;
        }

        _partitions = assigned.FindAll(partition => LeaderOf(partition) == leader);
        (_broker, _id, _epoch) = (leader, membership.Id, 0);
        _session = new ShareLedger.Session(client.IdOf(leader));
        _held.Clear();
        Fetch([]);
    }

    private static Dictionary<long, long> ValuesOf(ReadOnlyMemory<byte> records, out long end)
    {
        Dictionary<long, long> values = [];
        end = 0;
        foreach (RecordBatch batch in new RecordBatchIterator(records.Span))
        {
            end = batch.NextOffset.Value;
            RecordReader reader = new RecordScratch().Read(batch, SimulatedBroker.Codecs, DecompressionLimit.Default);
            while (!batch.IsControl && reader.MoveNext())
            {
                OptionalBytes value = reader.Current.Value;
                values[reader.Offset.Value] =
                    value.IsNull ? CommittedRecords.Deleted : BinaryPrimitives.ReadInt64BigEndian(value.Span);
            }
        }

        return values;
    }

    private SimulatedClient? LeaderOf(TopicIdPartition id) => client.Leader(membership.NameOf(id).Topic, id.Partition);

    private void Step()
    {
        if (!IsReliable && random.OneIn(60))
        {
            // Killed. The broker may notice only later.
            _session.HasEnded = true;
            membership.Replace();
            client.Later(0, 3000, Abandon);
        }
        else if (IsStopped || EndsSession())
        {
            Acknowledge(Decide(mayRenew: false), closes: true);
        }
        else if (_held.Count > 0 && random.OneIn(4))
        {
            Acknowledge(Decide(mayRenew: true), closes: false);
        }
        else
        {
            Fetch(Decide(mayRenew: false));
        }
    }

    /// <summary>
    /// A reliable member stays with a leader while it has records, and leaves at once if it has none. Otherwise it
    /// would spend most of its time waiting at other leaders, which a consumer with a session for each does not.
    /// </summary>
    private bool EndsSession() => IsReliable ? _isIdle : random.OneIn(_held.Count == 0 ? 3 : 25);

    /// <summary>Some offsets are always rejected and some always released, so that they become dead letters.</summary>
    private List<Decision> Decide(bool mayRenew)
    {
        List<Decision> decisions = [];
        foreach (((TopicIdPartition partition, long offset), bool isRecord) in
            _held.Where(_ => !random.OneIn(8)).ToList())
        {
            ShareAcknowledgeType type = !isRecord ? ShareAcknowledgeType.Gap
                : mayRenew && random.OneIn(4) ? ShareAcknowledgeType.Renew
                : offset % 29 == 7 ? ShareAcknowledgeType.Reject
                : offset % 31 == 11 || random.OneIn(12) ? ShareAcknowledgeType.Release
                : ShareAcknowledgeType.Accept;
            decisions.Add(new Decision(partition, offset, type));
            if (type != ShareAcknowledgeType.Renew)
            {
                _held.Remove((partition, offset));
                ledger.OnSent(_session, membership.NameOf(partition), offset, type);
            }
        }

        return decisions;
    }

    private void Fetch(List<Decision> decisions)
    {
        int records = 1 + random.Next(random.OneIn(3) ? 3 : 40);
        ShareFetchRequest request = new()
        {
            GroupId = ShareUsers.Group,
            MemberId = _id,
            ShareSessionEpoch = _epoch++,
            MaxWaitMs = 300,
            MinBytes = random.OneIn(6) ? 300 : 1,
            MaxBytes = random.OneIn(6) ? 200 : 1 << 20,
            MaxRecords = records,
            BatchSize = 1 + random.Next(records),
            ShareAcquireMode = (sbyte)random.Next(2),
        };
        foreach (TopicIdPartition id in _partitions)
        {
            ShareFetchRequest.FetchPartition partition = new() { PartitionIndex = id.Partition };
            partition.AcknowledgementBatches.AddRange(Batches(decisions, id).Select(static batch =>
                new ShareFetchRequest.AcknowledgementBatch
                {
                    FirstOffset = batch.First,
                    LastOffset = batch.First + batch.Types.Count - 1,
                    AcknowledgeTypes = batch.Types,
                }));
            request.Topics.Add(new() { TopicId = id.TopicId, Partitions = [partition] });
        }

        // Until the response has records.
        _isIdle = true;
        ShareLedger.Sending sent = ledger.Send(_session, _partitions.Select(membership.NameOf));
        client.Ask<ShareFetchResponse>(_broker, request, Version, response => GoOn(
            sent,
            (ErrorCode?)response?.ErrorCode,
            () => response!.Responses.SelectMany(topic => topic.Partitions.Select(data =>
                Take(sent, decisions, new TopicIdPartition(topic.TopicId, data.PartitionIndex), data))).ToList()));
    }

    private void Acknowledge(List<Decision> decisions, bool closes)
    {
        ShareAcknowledgeRequest request = new()
        {
            GroupId = ShareUsers.Group,
            MemberId = _id,
            ShareSessionEpoch = closes ? -1 : _epoch++,
            IsRenewAck = decisions.Exists(static decision => decision.Type == ShareAcknowledgeType.Renew),
        };
        foreach (TopicIdPartition id in decisions.Select(static decision => decision.Partition).Distinct())
        {
            ShareAcknowledgeRequest.AcknowledgePartition partition = new() { PartitionIndex = id.Partition };
            partition.AcknowledgementBatches.AddRange(Batches(decisions, id).Select(static batch =>
                new ShareAcknowledgeRequest.AcknowledgementBatch
                {
                    FirstOffset = batch.First,
                    LastOffset = batch.First + batch.Types.Count - 1,
                    AcknowledgeTypes = batch.Types,
                }));
            request.Topics.Add(new() { TopicId = id.TopicId, Partitions = [partition] });
        }

        ShareLedger.Sending sent = ledger.Send(_session, []);
        if (closes)
        {
            _session.HasEnded = true;
        }

        client.Ask<ShareAcknowledgeResponse>(_broker, request, Version, response => GoOn(
            sent,
            (ErrorCode?)response?.ErrorCode,
            () => response!.Responses.SelectMany(topic => topic.Partitions.Select(data =>
                Confirm(decisions, new(topic.TopicId, data.PartitionIndex), data.ErrorCode))).ToList()));
    }

    private static List<(long First, List<sbyte> Types)> Batches(List<Decision> decisions, TopicIdPartition id)
    {
        List<(long First, List<sbyte> Types)> batches = [];
        foreach (Decision decision in decisions.Where(decision => decision.Partition == id))
        {
            if (batches is not [.., var last] || last.First + last.Types.Count != decision.Offset)
            {
                batches.Add((decision.Offset, []));
            }

            batches[^1].Types.Add((sbyte)decision.Type);
        }

        return batches;
    }

    private ErrorCode Take(
        ShareLedger.Sending sent, List<Decision> decisions, TopicIdPartition id, ShareFetchResponse.PartitionData data)
    {
        ErrorCode acknowledged = Confirm(decisions, id, data.AcknowledgeErrorCode);
        Dictionary<long, long> values = ValuesOf(data.Records ?? default, out long end);
        foreach (ShareFetchResponse.AcquiredRecords range in data.AcquiredRecords)
        {
            _isIdle = false;
            findings.Require(range.LastOffset < end, $"{id}: {range.LastOffset} is acquired, and sent up to {end}");
            for (long offset = range.FirstOffset; offset <= range.LastOffset; offset++)
            {
                _held[(id, offset)] = values.TryGetValue(offset, out long value);
                ledger.OnDelivered(sent, membership.NameOf(id), offset, _held[(id, offset)] ? value : null);
            }
        }

        return data.ErrorCode != 0 ? (ErrorCode)data.ErrorCode : acknowledged;
    }

    /// <summary>Returns the error, unless the session can go on after it.</summary>
    private ErrorCode Confirm(List<Decision> decisions, TopicIdPartition id, short code)
    {
        var error = (ErrorCode)code;
        // After a change of the leader, offsets can be beyond what the new one has delivered.
        bool isRefused = error is ErrorCode.InvalidRecordState or ErrorCode.InvalidRequest;
        foreach (Decision decision in decisions.Where(decision => decision.Partition == id))
        {
            if (decision.Type == ShareAcknowledgeType.Accept && (isRefused || error == ErrorCode.None))
            {
                ledger.OnAnswered(membership.NameOf(id), decision.Offset, isConfirmed: !isRefused);
            }
        }

        return isRefused ? ErrorCode.None : error;
    }

    /// <param name="error">Null without a response.</param>
    /// <param name="take">Handles the partitions of the response, and returns their errors.</param>
    private void GoOn(ShareLedger.Sending sent, ErrorCode? error, Func<List<ErrorCode>> take)
    {
        List<ErrorCode> errors = error == ErrorCode.None ? take() : [error ?? ErrorCode.NetworkException];
        errors.RemoveAll(static code => code == ErrorCode.None);
        errors.ForEach(code => findings.Require(code.IsRetriable(), $"share member {_id} is told {code}"));
        if (error == ErrorCode.None)
        {
            ledger.OnAlive(sent);
        }

        if (errors.Count > 0)
        {
            client.Forget();
            Abandon();
        }
        else if (_session.HasEnded)
        {
            client.Later(0, 20, Work);
        }
        else
        {
            client.Later(0, !IsReliable && random.OneIn(40) ? 4000 : 40, Step);
        }
    }

    private void Abandon()
    {
        _session.HasEnded = true;
        _broker.Disconnect();
        client.Later(20, 100, Work);
    }

    private sealed record Decision(TopicIdPartition Partition, long Offset, ShareAcknowledgeType Type);
}
