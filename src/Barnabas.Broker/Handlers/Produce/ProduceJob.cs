using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// A produce request between its appends and its response. With acks=0 or acks=1 it ends immediately; with acks=all it
/// waits until the high watermark has passed the appended records, and with <c>flush.messages</c> until they are on the
/// disk. A leader that may have been replaced waits with acks=1, too. Later requests of the connection are appended
/// meanwhile. Pooled per reactor and accessed only there; the job of a bulk request is used once, on the bulk mailbox.
/// Apache Kafka calls it DelayedProduce.
/// </summary>
internal sealed class ProduceJob : WorkItem, IParkedRequest
{
    private const int ItemsFirst = 16;

    /// <summary>
    /// A free job keeps capacity for this many partitions, so that one large request does not occupy memory for ever.
    /// </summary>
    private const int ItemsKeptMax = 1024;

    private readonly ProduceJobPool _pool;
    private readonly DeadlineTimer _deadline;
    private List<Waiter> _waiters = [];
    private ProduceItem[] _items = new ProduceItem[ItemsFirst];
    private int _count;
    private int _waiting;
    private bool _isParked;
    private Request _request = null!;
    private IMailbox _mailbox = null!;
    private TrafficCounters _traffic = null!;

    public ProduceJob(ProduceJobPool pool)
    {
        _pool = pool;
        _deadline = new DeadlineTimer(this);
    }

    public short Acks { get; set; }

    public int TimeoutMs { get; set; }

    public Span<ProduceItem> Items => _items.AsSpan(0, _count);

    public void Open(Request request, TrafficCounters traffic)
    {
        _request = request;
        _traffic = traffic;
        // A pool belongs to one mailbox, so this never changes; other threads may read it at any time.
        _mailbox = request.Mailbox;
    }

    public ref ProduceItem Add()
    {
        if (_count == _items.Length)
        {
            Array.Resize(ref _items, _items.Length * 2);
        }

        ref ProduceItem item = ref _items[_count++];
        item = default;
        return ref item;
    }

    /// <summary>If a partition is listed more than once, only its last entry counts.</summary>
    public void KeepLastOfEach(NamedPartitions named) => _count = named.KeepLastOfEach(Items);

    /// <summary>All records are appended: responds, or waits for the acknowledgements.</summary>
    public void Finish()
    {
        if (Acks == 0)
        {
            FinishWithoutReply();
            return;
        }

        if (AllAcknowledged())
        {
            Respond();
            return;
        }

        Park();
        // If the high watermark advanced between the check and the parking, nobody was woken.
        if (AllAcknowledged())
        {
            Respond();
        }
    }

    public override void Run()
    {
        if (_isParked && AllAcknowledged())
        {
            Respond();
        }
    }

    public void Cancel()
    {
        Request request = _request;
        Release();
        request.EndWithoutReply();
    }

    /// <summary>With acks=0 an error is reported by closing the connection, as in Apache Kafka.</summary>
    private void FinishWithoutReply()
    {
        bool failed = CountErrors();
        Request request = _request;
        Release();
        Connection connection = request.Connection;
        request.Throttle();
        if (failed && request.IsLong)
        {
            request.Abort();
            return;
        }

        request.EndWithoutReply();
        if (failed)
        {
            connection.Close();
        }
    }

    /// <summary>Adds the partitions' errors to the request metrics; false if there are none.</summary>
    private bool CountErrors()
    {
        bool failed = false;
        foreach (ref readonly ProduceItem item in Items)
        {
            if (item.Result.Error != ErrorCode.None)
            {
                failed = true;
                _request.Counters.Count(item.Result.Error);
            }
        }

        return failed;
    }

    private bool AllAcknowledged()
    {
        bool all = true;
        foreach (ref ProduceItem item in Items)
        {
            if (item.Result.Error == ErrorCode.None)
            {
                all &= IsAcknowledged(ref item);
            }
        }

        return all;
    }

    /// <summary>True if there is nothing more to wait for; the result may have become an error.</summary>
    private bool IsAcknowledged(ref ProduceItem item)
    {
        Partition partition = item.Partition!;
        // Before the leadership is read: a lease is renewed only after a new leader has been applied.
        bool isLeaderEnough = Acks == 1 && partition.AcknowledgesAlone();
        bool isDecided = partition.IsDecided(item.Result, out ErrorCode error);
        if (error == ErrorCode.NotLeaderOrFollower || (error != ErrorCode.None && Acks != 1))
        {
            // This broker cannot know whether the records survive a change of leader: the producer asks the new leader.
            item.Result = AppendResult.Refused(error, null);
            return true;
        }

        if ((isLeaderEnough || isDecided) && (!item.AwaitsFlush || partition.IsFlushed(item.Result.LastOffset + 1)))
        {
            return true;
        }

        if (partition.Log.Failure is { } reason)
        {
            // The flush failed, or the log directory is offline: the missing acknowledgements will never come.
            item.Result = AppendResult.Refused(ErrorCode.KafkaStorageError, reason);
            return true;
        }

        return false;
    }

    private void Park()
    {
        foreach (ref readonly ProduceItem item in Items)
        {
            if (item.Result.Error == ErrorCode.None)
            {
                if (_waiting == _waiters.Count)
                {
                    _waiters.Add(new Waiter(this));
                }

                item.Partition!.Add(_waiters[_waiting++]);
            }
        }

        _isParked = true;
        _traffic.ProducesParked.Increment();
        _request.Parked = this;
        _mailbox.Arm(_deadline, TimeSpan.FromMilliseconds(Math.Max(0, TimeoutMs)));
    }

    private void OnDeadline()
    {
        foreach (ref ProduceItem item in Items)
        {
            if (item.Result.Error == ErrorCode.None && !IsAcknowledged(ref item))
            {
                item.Result = AppendResult.Refused(ErrorCode.RequestTimedOut, null);
            }
        }

        Respond();
    }

    private void Respond()
    {
        Request request = _request;
        if (request.Connection.IsClosed)
        {
            Cancel();
            return;
        }

        CountErrors();
        int throttleTimeMs = request.Throttle();
        OutputBuffer output = request.BeginReply();
        ProduceReply.Write(output, request.Version, throttleTimeMs, Items);
        Release();
        request.EndReply();
    }

    private void Release()
    {
        _mailbox.Disarm(_deadline);
        _request.Parked = null;
        for (int i = 0; i < _waiting; i++)
        {
            _waiters[i].WaitsOn?.Remove(_waiters[i]);
        }

        if (_isParked)
        {
            _traffic.ProducesReleased.Increment();
        }

        Items.Clear();
        _waiting = 0;
        _count = 0;
        _isParked = false;
        if (_items.Length > ItemsKeptMax)
        {
            _items = new ProduceItem[ItemsFirst];
            _waiters = [];
        }

        _request = null!;
        _pool.Return(this);
    }

    private sealed class Waiter(ProduceJob job) : PartitionWaiter
    {
        public override void OnProgress() => job._mailbox.Post(job);
    }

    private sealed class DeadlineTimer(ProduceJob job) : TimerItem
    {
        public override void Fire() => job.OnDeadline();
    }
}
