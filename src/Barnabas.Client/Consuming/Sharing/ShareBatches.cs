using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The decoded batches of one partition in the response to a share fetch. A batch that cannot be read is skipped, so
/// that the records around it do not use up their deliveries with it.
/// </summary>
internal sealed class ShareBatches
{
    // The offsets of a damaged batch cannot be trusted, so its range reaches from the batch before it to the next one.
    private readonly List<(long Start, long End)> _unreadable = [];

    // The unreadable offsets that certainly belong to a damaged batch.
    private readonly List<(long Start, long End)> _damaged = [];
    private readonly long _end;

    public ShareBatches(FetchedPartition fetched)
    {
        bool hasMore = true;
        while (hasMore)
        {
            try
            {
                hasMore = fetched.TryDecodeBatch(Records);
            }
            catch (KafkaException error)
            {
                string outcome = "Its records were released";
                if (error.ErrorCode == ErrorCode.CorruptMessage)
                {
                    outcome = "Its records are released at their first delivery, and rejected at a later one";
                    _damaged.Add(fetched.OffsetsOfUnreadableBatch());
                }

                // Not fatal, because a share consumer can continue with the other batches.
                Failure ??= new KafkaException(error.ErrorCode, $"{error.Message}. {outcome}");
                _unreadable.Add((fetched.NextOffset, fetched.SkipUnreadableBatch() ?? long.MaxValue));
            }
        }

        _end = fetched.NextOffset;
    }

    /// <summary>In the order of their offsets. Includes records that were not acquired.</summary>
    public List<ConsumeResult> Records { get; } = [];

    /// <summary>Why the first unreadable batch was skipped; null if there is none.</summary>
    public KafkaException? Failure { get; }

    /// <summary>
    /// For an offset that is not among the <see cref="Records"/>: true if the log has no record there. False if its
    /// batch is unreadable, or the response ended before it.
    /// </summary>
    public bool IsGap(long offset) => offset < _end && !Contains(_unreadable, offset);

    /// <summary>
    /// For an acquired offset whose record cannot be read. Damage may have happened on the way, so it is fetched once
    /// more. Further releases would block the partition: near the delivery limit, brokers deliver records one by one.
    /// </summary>
    public Acknowledgement AcknowledgementOf(long offset, int deliveryCount) =>
        deliveryCount > 1 && Contains(_damaged, offset) ? Acknowledgement.Reject : Acknowledgement.Release;

    private static bool Contains(List<(long Start, long End)> ranges, long offset) =>
        ranges.Exists(range => range.Start <= offset && offset < range.End);
}
