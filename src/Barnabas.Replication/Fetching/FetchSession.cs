using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>
/// An incremental fetch session (KIP-227): the partitions of one client, in the order in which they are read. Pure; the
/// caller holds <see cref="Sync"/> while it uses the partitions.
/// </summary>
/// <remarks>
/// A request costs only as much as it has active partitions. One about which there is nothing to say sleeps, until its
/// log or leadership changes or a request names it: active → asleep → woken → active.
/// The linked list contains the active ones. A partition that returned records moves to the end, so that every
/// partition gets its turn even if responses are smaller than the available data.
/// </remarks>
public sealed class FetchSession
{
    /// <summary>The epoch of a request without a session, or that ends one.</summary>
    public const int FinalEpoch = -1;

    /// <summary>The epoch of a request that creates a session.</summary>
    public const int InitialEpoch = 0;

    private readonly Dictionary<FetchKey, FetchSessionPartition> _partitions = [];
    private readonly SleepingFetchCounts _counts = new();
    private FetchSessionPartition? _last;
    private SessionReader _reader;
    private int _active;
    private bool _isClosed;

    // Written by any thread, without the lock.
    private FetchSessionPartition? _woken;
    private int _wokenCount;
    private PartitionWaiter? _parked;

    internal FetchSession(int id, bool privileged, bool usesTopicIds, MonotonicTime now)
    {
        Id = id;
        IsPrivileged = privileged;
        UsesTopicIds = usesTopicIds;
        CreatedAt = now;
        LastUsedAt = now;
        Epoch = NextEpoch(InitialEpoch);
    }

    public Lock Sync { get; } = new();

    /// <summary>Above zero, because zero means "no session" in requests.</summary>
    public int Id { get; }

    /// <summary>A follower's session is not evicted for that of a consumer.</summary>
    public bool IsPrivileged { get; }

    /// <summary>
    /// True if it was created with Fetch version 13 or later, which must not change within a session.
    /// </summary>
    public bool UsesTopicIds { get; }

    /// <summary>The expected epoch of the next request.</summary>
    public int Epoch { get; internal set; }

    public MonotonicTime CreatedAt { get; }

    public MonotonicTime LastUsedAt { get; internal set; }

    public int Count => _partitions.Count;

    /// <summary>The number of partitions that wait for <see cref="TakeWoken"/>. From any thread.</summary>
    public int WokenCount => Volatile.Read(ref _wokenCount);

    /// <summary>The first active partition in reading order; continue with <see cref="After"/>.</summary>
    public FetchSessionPartition? First { get; private set; }

    /// <summary>After the maximum follows 1, because 0 and -1 have special meanings.</summary>
    public static int NextEpoch(int epoch) => epoch < 0 ? FinalEpoch : epoch == int.MaxValue ? 1 : epoch + 1;

    public static FetchSessionPartition? After(FetchSessionPartition partition) => partition.Next;

    /// <summary>The number of partitions that a request of this reader reads, beside those that it names.</summary>
    public int CountToRead(in SessionReader reader) => reader == _reader ? _active + WokenCount : Count;

    /// <summary>A request of this reader begins.</summary>
    public void Begin(in SessionReader reader)
    {
        if (reader != _reader)
        {
            _reader = reader;
            WakeAll();
        }
    }

    /// <summary>Finds or adds a partition that a request names, and wakes it.</summary>
    public FetchSessionPartition GetOrAdd(FetchKey key)
    {
        if (!_partitions.TryGetValue(key, out FetchSessionPartition? partition))
        {
            partition = new FetchSessionPartition(key, this);
            _partitions.Add(key, partition);
            Append(partition);
        }

        partition.Wake();
        return partition;
    }

    public void Forget(FetchKey key)
    {
        if (_partitions.Remove(key, out FetchSessionPartition? partition))
        {
            partition.IsForgotten = true;
            partition.Wake();
            if (partition.IsActive)
            {
                Unlink(partition);
            }
        }
    }

    /// <summary>Makes the woken partitions active, as the last ones. Returns the first of them, or null.</summary>
    public FetchSessionPartition? TakeWoken()
    {
        FetchSessionPartition? before = _last;
        FetchSessionPartition? next = Volatile.Read(ref _woken) is null ? null : Interlocked.Exchange(ref _woken, null);
        while (next is { } woken)
        {
            (next, woken.NextWoken) = (woken.NextWoken, null);
            Interlocked.Decrement(ref _wokenCount);
            woken.StopWaiting();
            _counts.Change(woken.Partition!.Topic, -1);
            if (!woken.IsForgotten)
            {
                Append(woken);
            }
        }

        return before is null ? First : before.Next;
    }

    /// <summary>Counts a response for the partitions that it has not read, and returns their number.</summary>
    public int CountResponse(MonotonicTime now)
    {
        _counts.OnResponse(now);
        return Count - _active;
    }

    /// <summary>To be called for a partition that a response has omitted.</summary>
    public void SleepIfIdle(FetchSessionPartition partition)
    {
        if (!_isClosed && partition.IsIdle(_reader.Isolation))
        {
            Unlink(partition);
            _counts.Change(partition.Partition!.Topic, 1);
            partition.Sleep(_reader);
        }
    }

    /// <summary>
    /// The waiter is notified whenever a partition wakes. Check <see cref="WokenCount"/> afterwards, not before.
    /// </summary>
    public void Park(PartitionWaiter waiter) => Interlocked.Exchange(ref _parked, waiter);

    /// <summary>Does nothing if a later request has parked. From any thread.</summary>
    public void Unpark(PartitionWaiter waiter) => Interlocked.CompareExchange(ref _parked, null, waiter);

    public void MoveToEnd(FetchSessionPartition partition)
    {
        if (!ReferenceEquals(partition, _last))
        {
            Unlink(partition);
            Append(partition);
        }
    }

    /// <summary>The session is not in the cache any more, so no partition may refer to it.</summary>
    internal void Close()
    {
        lock (Sync)
        {
            _isClosed = true;
            WakeAll();
        }
    }

    /// <summary>From any thread.</summary>
    internal void OnWoken(FetchSessionPartition partition)
    {
        FetchSessionPartition? top;
        do
        {
            partition.NextWoken = top = Volatile.Read(ref _woken);
        }
        while (Interlocked.CompareExchange(ref _woken, partition, top) != top);

        Interlocked.Increment(ref _wokenCount);
        Volatile.Read(ref _parked)?.OnProgress();
    }

    private void WakeAll()
    {
        foreach (FetchSessionPartition partition in _partitions.Values)
        {
            if (!partition.IsActive)
            {
                partition.Wake();
                partition.StopWaiting();
            }
        }
    }

    private void Append(FetchSessionPartition partition)
    {
        partition.IsActive = true;
        _active++;
        partition.Previous = _last;
        partition.Next = null;
        if (_last is null)
        {
            First = partition;
        }
        else
        {
            _last.Next = partition;
        }

        _last = partition;
    }

    private void Unlink(FetchSessionPartition partition)
    {
        partition.IsActive = false;
        _active--;
        if (partition.Previous is { } previous)
        {
            previous.Next = partition.Next;
        }
        else
        {
            First = partition.Next;
        }

        if (partition.Next is { } next)
        {
            next.Previous = partition.Previous;
        }
        else
        {
            _last = partition.Previous;
        }
    }
}
