using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// The messages that classic consumers exchange through the coordinator. The coordinator must parse and write them
/// while a group contains members with both protocols. They begin with a version, and later versions only append
/// fields.
/// </summary>
internal sealed class EmbeddedProtocol(ICoordinatorTopics topics)
{
    /// <summary>False if the bytes are not a valid subscription.</summary>
    public static bool TryReadSubscription(
        byte[] bytes, [NotNullWhen(true)] out ConsumerProtocolSubscription? subscription) =>
        TryRead(bytes, out subscription);

    /// <summary>Parses an assignment, ignoring topics that no longer exist.</summary>
    /// <returns>False if it is invalid, or contains user data of a custom assignor, which would be lost.</returns>
    public bool TryReadAssignment(byte[] bytes, int epoch, out AssignedPartitions partitions)
    {
        partitions = AssignedPartitions.None;
        if (bytes.Length == 0)
        {
            return true;
        }

        if (!TryRead(bytes, out ConsumerProtocolAssignment? assignment) || assignment.UserData is { Length: > 0 })
        {
            return false;
        }

        partitions = Partitions(
            assignment.AssignedPartitions.Select(static topic => (topic.Topic, topic.Partitions)), epoch);
        return true;
    }

    /// <summary>The partitions that a member still has; none with the eager protocol, which gives up all.</summary>
    public AssignedPartitions Owned(ConsumerProtocolSubscription subscription) =>
        Partitions(subscription.OwnedPartitions.Select(static topic => (topic.Topic, topic.Partitions)), epoch: 0);

    /// <param name="subscription">The subscription of the member, which determines the version.</param>
    public byte[] WriteAssignment(AssignedPartitions partitions, byte[] subscription)
    {
        var assignment = new ConsumerProtocolAssignment();
        foreach ((Uuid topic, List<int> numbers) in partitions.ByTopic())
        {
            if (topics.TryGetName(topic, out string? name))
            {
                assignment.AssignedPartitions.Add(new() { Topic = name, Partitions = numbers });
            }
        }

        short version = Math.Min(
            BinaryPrimitives.ReadInt16BigEndian(subscription), assignment.HighestSupportedVersion);
        byte[] bytes = new byte[sizeof(short) + assignment.Measure(version)];
        BinaryPrimitives.WriteInt16BigEndian(bytes, version);
        KafkaWriter writer = new(bytes.AsSpan(sizeof(short)));
        assignment.Write(ref writer, version);
        return bytes;
    }

    private AssignedPartitions Partitions(IEnumerable<(string Topic, List<int> Partitions)> named, int epoch)
    {
        var partitions = new List<AssignedPartition>();
        foreach ((string topic, List<int> numbers) in named)
        {
            if (topics.TryGetId(topic, out Uuid id))
            {
                partitions.AddRange(numbers.Select(
                    partition => new AssignedPartition(new TopicIdPartition(id, partition), epoch)));
            }
        }

        return AssignedPartitions.Of(partitions);
    }

    private static bool TryRead<TMessage>(byte[] bytes, [NotNullWhen(true)] out TMessage? message)
        where TMessage : class, IMessage<TMessage>, new()
    {
        KafkaReader reader = new(bytes.AsMemory());
        short version = Math.Min(reader.ReadInt16(), TMessage.Facts.HighestVersion);
        message = null;
        if (reader.Failed || version < 0)
        {
            return false;
        }

        TMessage read = new();
        read.Read(ref reader, version);
        message = reader.Failed ? null : read;
        return message is not null;
    }
}
