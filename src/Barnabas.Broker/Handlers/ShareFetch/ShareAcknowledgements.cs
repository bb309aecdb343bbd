using System.Runtime.InteropServices;
using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The acknowledgements of one request: checks them, applies them, and collects their results.</summary>
internal sealed class ShareAcknowledgements
{
    private readonly List<AcknowledgedPartition> _partitions = [];
    private readonly List<AcknowledgedRange> _ranges = [];
    private int _pending;

    /// <summary>After <see cref="Submit"/> they are in the order of their ids, and each is there once.</summary>
    public Span<AcknowledgedPartition> Partitions => CollectionsMarshal.AsSpan(_partitions);

    /// <summary>True while a result is missing.</summary>
    public bool IsPending => Volatile.Read(ref _pending) > 0;

    public int Capacity => _partitions.Capacity + _ranges.Capacity;

    public void AddPartition(TopicIdPartition id) =>
        _partitions.Add(new AcknowledgedPartition { Id = id, FirstRange = _ranges.Count });

    /// <summary>Adds a batch to the last partition.</summary>
    /// <param name="types">One for all offsets, or one for each.</param>
    public void AddBatch(long first, long last, ReadOnlySpan<sbyte> types, bool mayRenew)
    {
        ref AcknowledgedPartition partition = ref Partitions[^1];
        sbyte highest = (sbyte)(mayRenew ? ShareAcknowledgeType.Renew : ShareAcknowledgeType.Reject);
        partition.Message ??=
            first < 0 || first > last ? "The first offset of a batch must be between 0 and its last offset."
            : partition.RangeCount > 0 && first < _ranges[^1].Last ? "The batches overlap or are not in order."
            : types.Length != 1 && types.Length != last - first + 1 ? "A batch needs one type, or one for each offset."
            : types.ContainsAnyExceptInRange((sbyte)0, highest) ? "A type is unknown, or renews without isRenewAck."
            : null;
        for (int at = 0; at < types.Length && partition.Message is null;)
        {
            int length = types[at..].IndexOfAnyExcept(types[at]);
            int end = length < 0 ? types.Length : at + length;
            _ranges.Add(new(first + at, length < 0 ? last : first + end - 1, (ShareAcknowledgeType)types[at]));
            partition.RangeCount++;
            partition.Message = _ranges.Count > SharePartition.RangesMax ? "The request has too many ranges." : null;
            at = end;
        }

        partition.Error = partition.Message is null ? ErrorCode.None : ErrorCode.InvalidRequest;
    }

    /// <summary>Results that are not known at once are passed to <paramref name="waiter"/>, on any thread.</summary>
    public void Submit(
        Request request, ShareServices services, ShareSession session, ShareDeliveryConfig config, IShareRequest waiter)
    {
        RefuseRepeated();
        for (int i = 0; i < _partitions.Count; i++)
        {
            ref AcknowledgedPartition partition = ref Partitions[i];
            if (partition.Error == ErrorCode.None)
            {
                partition.Error = services.Resolve(request, partition.Id, out _);
            }

            if (partition.Error != ErrorCode.None || partition.RangeCount == 0)
            {
                continue;
            }

            Interlocked.Increment(ref _pending);
            SharePartitionKey key = new(session.GroupId, partition.Id.TopicId, partition.Id.Partition);
            AcknowledgeResult result = services.Delivery.Leaders.Find(key)
                ?.Acknowledge(config, session.MemberId, RangesOf(in partition), request.Mailbox.Now, (waiter, i))
                ?? LeaderSharePartitions.NothingHeld;
            if (!result.AwaitsWrite)
            {
                Complete(i, result.Error, result.Message);
            }
        }
    }

    /// <summary>From any thread. True if no result is missing now.</summary>
    public bool Complete(int number, ErrorCode error, string? message)
    {
        ref AcknowledgedPartition partition = ref Partitions[number];
        (partition.Error, partition.Message) = (error, message);
        return Interlocked.Decrement(ref _pending) == 0;
    }

    public void Count(ShareCounters counters)
    {
        if (_partitions.Count == 0)
        {
            return;
        }

        bool hasFailed = false;
        foreach (ref readonly AcknowledgedPartition partition in Partitions)
        {
            hasFailed |= partition.Error != ErrorCode.None;
            foreach (AcknowledgedRange range in partition.Error == ErrorCode.None ? RangesOf(in partition) : [])
            {
                counters.Add(ShareCount.Gaps + (int)range.Type, range.Last - range.First + 1);
            }
        }

        counters.Add(ShareCount.Acknowledgements);
        if (hasFailed)
        {
            counters.Add(ShareCount.FailedAcknowledgements);
        }
    }

    public void Clear()
    {
        _partitions.Clear();
        _ranges.Clear();
    }

    private ReadOnlySpan<AcknowledgedRange> RangesOf(scoped ref readonly AcknowledgedPartition partition) =>
        CollectionsMarshal.AsSpan(_ranges).Slice(partition.FirstRange, partition.RangeCount);

    private void RefuseRepeated()
    {
        Span<AcknowledgedPartition> all = Partitions;
        all.Sort();
        int kept = 0;
        foreach (AcknowledgedPartition partition in all)
        {
            if (kept > 0 && all[kept - 1].Id == partition.Id)
            {
                all[kept - 1].Error = ErrorCode.InvalidRequest;
                all[kept - 1].Message = "The partition is named more than once.";
            }
            else
            {
                all[kept++] = partition;
            }
        }

        _partitions.RemoveRange(kept, all.Length - kept);
    }
}
