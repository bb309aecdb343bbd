using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The response to a long Metadata request: the same bytes that the generated message would produce.</summary>
/// <param name="cluster">Everything except the topics.</param>
internal sealed class MetadataReply(
    Request request,
    MetadataResponse cluster,
    int topics,
    Func<int, MetadataResponse.MetadataResponseTopic> describe)
    : LongReply(request, pieces: topics + 2)
{
    private const short FirstFlexible = 9;

    private MetadataResponse.MetadataResponseTopic? _made;
    private int _madeOf = -1;

    protected override void Write(ref KafkaWriter writer, int piece)
    {
        if (piece == 0)
        {
            WriteHead(ref writer);
        }
        else if (piece <= topics)
        {
            if (_madeOf != piece)
            {
                _made = describe(piece - 1);
                _madeOf = piece;
                CountErrors(piece, _made.ForEachErrorCode);
            }

            _made!.Write(ref writer, Version);
        }
        else
        {
            WriteTail(ref writer);
        }
    }

    private void WriteHead(ref KafkaWriter writer)
    {
        bool isFlexible = Version >= FirstFlexible;
        if (Version >= 3)
        {
            writer.WriteInt32(cluster.ThrottleTimeMs);
        }

        writer.WriteCount(cluster.Brokers.Count, isFlexible);
        foreach (MetadataResponse.MetadataResponseBroker broker in cluster.Brokers)
        {
            broker.Write(ref writer, Version);
        }

        if (Version >= 2)
        {
            writer.WriteNullableString(cluster.ClusterId, isFlexible);
        }

        if (Version >= 1)
        {
            writer.WriteInt32(cluster.ControllerId);
        }

        writer.WriteCount(topics, isFlexible);
    }

    private void WriteTail(ref KafkaWriter writer)
    {
        if (Version is >= 8 and <= 10)
        {
            writer.WriteInt32(cluster.ClusterAuthorizedOperations);
        }

        if (Version >= 13)
        {
            writer.WriteInt16(cluster.ErrorCode);
        }

        if (Version >= FirstFlexible)
        {
            writer.WriteUnsignedVarint(0);
        }
    }
}
