using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// What the application owned under a subscription that it has ended, until a poll gives it up. Its listener can still
/// store and commit offsets. Guarded by the consumer's lock.
/// </summary>
internal sealed class EndedSubscription(
    Lock gate,
    List<TopicPartition> partitions,
    Dictionary<TopicPartition, CommittedOffset> positions,
    IRecordHandling? handling,
    IRebalanceListener? listener)
{
    // True while the last commit is made: what is stored from then on would not be committed.
    private bool _isFinal;

    public List<TopicPartition> Partitions => partitions;

    public IRebalanceListener? Listener => listener;

    /// <summary>Stores the offset of the next record to process. Returns false if it would not be committed.</summary>
    public bool TryStore(TopicPartition partition, CommittedOffset next)
    {
        lock (gate)
        {
            bool isOpen = !_isFinal && partitions.Contains(partition);
            if (isOpen)
            {
                positions[partition] = next;
            }

            return isOpen;
        }
    }

    /// <summary>Records from this offset on were not processed before the subscription ended.</summary>
    public void Unread(TopicPartition partition, CommittedOffset from)
    {
        lock (gate)
        {
            if (positions.TryGetValue(partition, out CommittedOffset position) && position.Offset > from.Offset)
            {
                positions[partition] = from;
            }
        }
    }

    /// <summary>Call when the application commits, so that the last commit does not go back.</summary>
    public void Committed(IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets)
    {
        lock (gate)
        {
            foreach ((TopicPartition partition, CommittedOffset next) in offsets)
            {
                Advance(partition, next);
            }
        }
    }

    /// <summary>The offsets to commit: those of the first records that are not processed.</summary>
    public Dictionary<TopicPartition, CommittedOffset> Positions()
    {
        lock (gate)
        {
            foreach (TopicPartition partition in partitions)
            {
                // Handlers that ran when the subscription ended may have finished since.
                if (handling?.Processed(partition) is { } next)
                {
                    Advance(partition, new CommittedOffset(new Offset(next)));
                }
            }

            return new Dictionary<TopicPartition, CommittedOffset>(positions);
        }
    }

    /// <summary>
    /// Returns <see cref="Positions"/> for the last commit. From then on <see cref="TryStore"/> refuses others.
    /// </summary>
    public Dictionary<TopicPartition, CommittedOffset> PositionsFinally()
    {
        lock (gate)
        {
            _isFinal = true;
            return Positions();
        }
    }

    /// <summary>Permits to store offsets again, if the partitions could not be given up.</summary>
    public void ContinueStoring()
    {
        lock (gate)
        {
            _isFinal = false;
        }
    }

    private void Advance(TopicPartition partition, CommittedOffset next)
    {
        if (positions.TryGetValue(partition, out CommittedOffset position) && position.Offset < next.Offset)
        {
            positions[partition] = next;
        }
    }
}
