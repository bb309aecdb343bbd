using System.Buffers.Text;
using System.Globalization;

using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>A share partition: one partition of a topic as one share group sees it.</summary>
public readonly record struct SharePartitionKey(string GroupId, Uuid TopicId, int Partition)
{
    /// <summary>Reads what <see cref="ToString"/> writes. The group id may contain colons.</summary>
    public static bool TryParse(string text, out SharePartitionKey key)
    {
        key = default;
        int last = text.LastIndexOf(':');
        int middle = last > 0 ? text.LastIndexOf(':', last - 1) : -1;
        if (middle < 0
            || text.AsSpan(0, middle).IsWhiteSpace()
            || !Uuid.TryParse(text.AsSpan((middle + 1)..last), out Uuid topicId)
            || !int.TryParse(
                text.AsSpan(last + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int partition))
        {
            return false;
        }

        key = new SharePartitionKey(text[..middle], topicId, partition);
        return true;
    }

    /// <summary>The partition of <c>__share_group_state</c> that contains its state.</summary>
    public int StatePartition(int partitions)
    {
        // Every write asks for this, so only a long key becomes a string.
        Span<byte> id = stackalloc byte[Uuid.Size];
        TopicId.Write(id);
        Span<char> topic = stackalloc char[Base64Url.GetEncodedLength(Uuid.Size)];
        Base64Url.EncodeToChars(id, topic);
        Span<char> text = stackalloc char[256];
        return text.TryWrite(CultureInfo.InvariantCulture, $"{GroupId}:{topic}:{Partition}", out int length)
            ? GroupPartition.Of(text[..length], partitions)
            : GroupPartition.Of(ToString(), partitions);
    }

    /// <summary>The key as FindCoordinator takes it: <c>group:topicId:partition</c>.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{GroupId}:{TopicId}:{Partition}");
}
