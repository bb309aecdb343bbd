using System.Runtime.InteropServices;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Writes the response to ShareFetch or ShareAcknowledge, versions 1 and 2; records as regions of their files. It has
/// the partitions with acknowledgements, and those of the session about which there is something to say.
/// </summary>
internal ref struct ShareReply(
    Request request, ClusterView cluster, ShareAcknowledgements acknowledgements, ShareFetchItems items)
{
    private const short FirstAcknowledgeWithLockTimeout = 2;

    /// <summary>More than any piece that is written at once takes, without its text.</summary>
    private const int PieceBytes = 64;

    private readonly bool _isFetch = request.Api.Key == ApiKey.ShareFetch;
    private readonly OutputBuffer _output = request.BeginReply();
    private SortedSet<BrokerId>? _leaders;

    /// <summary>The regions are passed on; the items no longer own them.</summary>
    public void Write(int throttleTimeMs, TimeSpan lockDuration)
    {
        List<(TopicIdPartition Id, int Acknowledged, int Fetched)> shown = Merge();
        int topics = 0;
        for (int i = 0; i < shown.Count; i++)
        {
            topics += i == 0 || shown[i].Id.TopicId != shown[i - 1].Id.TopicId ? 1 : 0;
        }

        KafkaWriter writer = Begin();
        writer.WriteInt32(throttleTimeMs);
        writer.WriteInt16((short)ErrorCode.None);
        writer.WriteNullableString(null, compact: true);
        if (_isFetch || request.Version >= FirstAcknowledgeWithLockTimeout)
        {
            writer.WriteInt32((int)lockDuration.TotalMilliseconds);
        }

        writer.WriteCount(topics, compact: true);
        End(writer);
        for (int at = 0; at < shown.Count;)
        {
            at = WriteTopic(shown, at);
        }

        WriteEndpoints();
    }

    private static int SizeOf(string? text) => text is null ? 0 : System.Text.Encoding.UTF8.GetByteCount(text);

    /// <summary>The partitions of both sorted lists, with their indexes there; -1 where they are missing.</summary>
    private readonly List<(TopicIdPartition Id, int Acknowledged, int Fetched)> Merge()
    {
        List<(TopicIdPartition, int, int)> shown = request.Scratch<List<(TopicIdPartition, int, int)>>();
        shown.Clear();
        Span<AcknowledgedPartition> acknowledged = acknowledgements.Partitions;
        Span<ShareFetchItem> fetched = items.All;
        for (int a = 0, f = 0; a < acknowledged.Length || f < fetched.Length;)
        {
            int order = a == acknowledged.Length ? 1
                : f == fetched.Length ? -1
                : acknowledged[a].Id.CompareTo(fetched[f].Entry.Id);
            if (order <= 0)
            {
                shown.Add((acknowledged[a].Id, a++, order == 0 ? f++ : -1));
            }
            else if (fetched[f++].IsShown)
            {
                shown.Add((fetched[f - 1].Entry.Id, -1, f - 1));
            }
        }

        return shown;
    }

    private int WriteTopic(List<(TopicIdPartition Id, int Acknowledged, int Fetched)> shown, int first)
    {
        Uuid topic = shown[first].Id.TopicId;
        int end = first;
        while (end < shown.Count && shown[end].Id.TopicId == topic)
        {
            end++;
        }

        KafkaWriter writer = Begin();
        writer.WriteUuid(topic);
        writer.WriteCount(end - first, compact: true);
        End(writer);
        for (int i = first; i < end; i++)
        {
            (TopicIdPartition id, int a, int f) = shown[i];
            ShareFetchItem none = default;
            AcknowledgedPartition acknowledged = a < 0 ? default : acknowledgements.Partitions[a];
            WritePartition(id, in acknowledged, ref f < 0 ? ref none : ref items.All[f]);
        }

        WriteNoTags();
        return end;
    }

    private void WritePartition(
        TopicIdPartition id, scoped in AcknowledgedPartition acknowledged, scoped ref ShareFetchItem item)
    {
        (int leader, int epoch) = acknowledged.Error == ErrorCode.NotLeaderOrFollower
            || item.Error == ErrorCode.NotLeaderOrFollower ? FindLeader(id) : (0, 0);
        request.Counters.Count(item.Error);
        request.Counters.Count(acknowledged.Error);
        int textBytes = SizeOf(acknowledged.Message);
        KafkaWriter writer = Begin(textBytes);
        writer.WriteInt32(id.Partition);
        if (_isFetch)
        {
            writer.WriteInt16((short)item.Error);
            writer.WriteNullableString(null, compact: true);
        }

        writer.WriteInt16((short)acknowledged.Error);
        writer.WriteNullableString(acknowledged.Message, compact: true);
        writer.WriteInt32(leader);
        writer.WriteInt32(epoch);
        writer.WriteUnsignedVarint(0);
        if (_isFetch)
        {
            writer.WriteCount(item.Region.Count, compact: true);
        }

        End(writer, textBytes);
        if (_isFetch)
        {
            WriteRecords(ref item);
        }

        WriteNoTags();
    }

    private readonly void WriteRecords(scoped ref ShareFetchItem item)
    {
        item.Entry?.MustRespond = item.Error != ErrorCode.None;
        if (item.Region.Count > 0)
        {
            _output.AppendFile(item.Region);
            item.Region = default;
        }

        KafkaWriter writer = Begin();
        writer.WriteCount(item.RangeCount, compact: true);
        End(writer);
        foreach (AcquiredRange range in items.RangesOf(in item))
        {
            writer = Begin();
            writer.WriteInt64(range.First);
            writer.WriteInt64(range.Last);
            writer.WriteInt16(range.DeliveryCount);
            writer.WriteUnsignedVarint(0);
            End(writer);
        }
    }

    /// <summary>Saves the client a Metadata request (KIP-951).</summary>
    private (int Leader, int Epoch) FindLeader(TopicIdPartition id)
    {
        if (cluster.Image.FindPartition(id) is not { } partition || partition.Leader == BrokerId.None)
        {
            return (-1, -1);
        }

        (_leaders ??= []).Add(partition.Leader);
        return (partition.Leader.Value, partition.LeaderEpoch.Value);
    }

    /// <summary>Both responses have the same list of endpoints.</summary>
    private readonly void WriteEndpoints()
    {
        List<ShareFetchResponse.NodeEndpoint>? endpoints = null;
        MetadataImage image = cluster.Image;
        foreach (BrokerId leader in _leaders ?? Enumerable.Empty<BrokerId>())
        {
            if (ClusterView.AliveEndpoint(image, leader, request.Context.ListenerName) is { } endpoint
                && image.TryGetBroker(leader, out BrokerRegistration? broker))
            {
                (endpoints ??= []).Add(
                    new() { NodeId = leader.Value, Host = endpoint.Host, Port = endpoint.Port, Rack = broker.Rack });
            }
        }

        KafkaWriter writer = Begin();
        writer.WriteCount(endpoints?.Count ?? 0, compact: true);
        End(writer);
        foreach (ShareFetchResponse.NodeEndpoint endpoint in CollectionsMarshal.AsSpan(endpoints))
        {
            int textBytes = SizeOf(endpoint.Host) + SizeOf(endpoint.Rack);
            writer = Begin(textBytes);
            endpoint.Write(ref writer, request.Version);
            End(writer, textBytes);
        }

        WriteNoTags();
    }

    private readonly void WriteNoTags() => _output.Bytes.Reserve(1)[0] = 0;

    private readonly KafkaWriter Begin(int textBytes = 0) => new(_output.Bytes.Reserve(PieceBytes + textBytes));

    private readonly void End(scoped KafkaWriter writer, int textBytes = 0) =>
        _output.Bytes.GiveBack(PieceBytes + textBytes - writer.Position);
}
