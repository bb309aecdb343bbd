using System.Runtime.CompilerServices;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// A ShareFetch or ShareAcknowledge in progress. Pooled per reactor and used only there; share partitions merely post
/// it. It acquires records only after its acknowledgements are stored, so that it can use the in-flight capacity that
/// they free, and no acquisition lock is timing out while it waits for the share coordinator.
/// </summary>
/// <remarks>States: free → storing → fetching → (parked →) free. It may be posted in any of them.</remarks>
internal sealed class ShareJob : WorkItem, IColdReader, IShareRequest
{
    /// <summary>A job that has grown larger, counted in items, is not kept.</summary>
    private const int PooledCapacityMax = 4096;

    private const int PooledMax = 256;

    private readonly Stack<ShareJob> _pool;
    private readonly IMailbox _mailbox;
    private readonly ShareFetchItems _items;
    private readonly ActionTimer _deadline;
    private readonly ActionTimer _proofTimeout;
    private readonly ColdRead _coldRead;

    private Request _request = null!;
    private ShareServices _services = null!;
    private ShareSession _session = null!;
    private ShareDeliveryConfig _config = null!;
    private ShareFetchTerms? _terms;
    private AclIndex? _authorizedBy;
    private int _epoch;
    private Stage _stage;
    private bool _isOverdue;
    private bool _isCancelled;

    private ShareJob(Stack<ShareJob> pool, IMailbox mailbox)
    {
        (_pool, _mailbox) = (pool, mailbox);
        _items = new ShareFetchItems(this);
        _deadline = new ActionTimer(OnDeadline);
        _proofTimeout = new ActionTimer(Run);
        _coldRead = new ColdRead(this);
    }

    private enum Stage
    {
        Free,
        Storing,
        Fetching,
        Parked,
    }

    /// <summary>To be filled before <see cref="Start"/>.</summary>
    public ShareAcknowledgements Acknowledgements { get; } = new();

    public int HeldBytes => _items.All.Length * Unsafe.SizeOf<ShareFetchItem>();

    /// <param name="epoch">The session epoch of the request.</param>
    public static ShareJob Open(Request request, ShareServices services, ShareSession session, int epoch)
    {
        Stack<ShareJob> pool = request.Scratch<Stack<ShareJob>>();
        ShareJob job = pool.TryPop(out ShareJob? free) ? free : new ShareJob(pool, request.Mailbox);
        (job._request, job._services, job._session, job._epoch) = (request, services, session, epoch);
        job._config = services.Delivery.Context.Configs.Of(session.GroupId);
        return job;
    }

    /// <param name="terms">Null if the request only acknowledges.</param>
    public void Start(ShareFetchTerms? terms)
    {
        (_terms, _stage) = (terms, Stage.Storing);
        _authorizedBy = _request.Authorizer?.Acls;
        _request.Parked = this;
        Acknowledgements.Submit(_request, _services, _session, _config, this);
        Run();
    }

    public override void Run()
    {
        if (_stage == Stage.Storing && !Acknowledgements.IsPending)
        {
            Acknowledgements.Count(_services.Delivery.Counters);
            if (_epoch == ShareSession.FinalEpoch)
            {
                _services.Delivery.Sessions.Close(_session);
            }

            _stage = Stage.Fetching;
            if (_terms is not null && !_session.IsClosed)
            {
                _items.Collect(_request, _services, _session);
            }
        }

        if (_stage is Stage.Fetching or Stage.Parked && !_coldRead.IsRunning)
        {
            Fetch(mayWait: false);
        }
    }

    public void Wake() => _mailbox.Post(this);

    public void OnStored(int number, ErrorCode error, string? message)
    {
        if (Acknowledgements.Complete(number, error, message))
        {
            Wake();
        }
    }

    /// <summary>If another thread may still use the job, cancellation takes effect when that is done.</summary>
    public void Cancel()
    {
        _isCancelled = true;
        if (_stage is Stage.Fetching or Stage.Parked && !_coldRead.TryDeferCancel())
        {
            Finish();
        }
    }

    public void Warm(byte[] buffer) => _items.Warm(_config.Isolation, buffer);

    public void OnWarm() => Fetch(mayWait: true);

    /// <param name="mayWait">The read may block on the disk; see <see cref="IColdReader.OnWarm"/>.</param>
    private void Fetch(bool mayWait)
    {
        // After a change of the ACLs the client must send a new request.
        if (_terms is not { } terms || _isCancelled || _session.IsClosed || _request.Connection.IsClosed
            || _request.Authorizer?.Acls != _authorizedBy)
        {
            Finish();
            return;
        }

        _isOverdue |= _mailbox.Now >= terms.Deadline;
        _config = _stage == Stage.Parked ? _services.Delivery.Context.Configs.Of(_session.GroupId) : _config;
        if (!_isOverdue && !mayWait && terms.BytesMin > 1 && !_items.IsUrgent && !ParkAndCheck(terms))
        {
            _items.Decline();
            return;
        }

        // A proof is awaited beyond the deadline, because it may have run out when the next fetch arrives.
        bool mustRespond = _mailbox.Now >= terms.Deadline + LeadershipProof.PatienceMax;
        _items.Acquire(_config, in terms, _epoch, mayWait, mustRespond);
        if (!mayWait && _items.IsCold)
        {
            _coldRead.Start(_services.Delivery.Context.ColdReads, _mailbox);
        }
        else if (_items.Bytes > 0 || _items.IsUrgent
            || (!_items.AwaitsProof && (_isOverdue || (terms.BytesMin <= 0 && !_items.IsLoading))))
        {
            Finish();
        }
        else
        {
            Park(terms.Deadline);
            if (_items.AwaitsProof)
            {
                _mailbox.Arm(_proofTimeout, LeadershipProof.Lease);
            }

            // Changes before the wait began caused no wake-up, and a read may have stopped after skipping records.
            if (_items.HasChanged)
            {
                Wake();
            }
        }
    }

    /// <summary>True if there may be enough bytes. Registers as a waiter first, so that no append is missed.</summary>
    private bool ParkAndCheck(in ShareFetchTerms terms)
    {
        Park(terms.Deadline);
        return _items.MayHave(terms.BytesMin, _config.Isolation);
    }

    private void Park(MonotonicTime deadline)
    {
        if (_stage == Stage.Fetching)
        {
            _stage = Stage.Parked;
            _items.Wait();
            _request.Parked = this;
            _mailbox.Arm(_deadline, deadline > _mailbox.Now ? deadline - _mailbox.Now : TimeSpan.Zero);
        }
    }

    private void OnDeadline()
    {
        _isOverdue = true;
        Run();
    }

    private void Finish()
    {
        Request request = _request;
        request.Parked = null;
        if (_isCancelled || request.Connection.IsClosed)
        {
            Release();
            request.EndWithoutReply();
            return;
        }

        if (_terms is not null)
        {
            CountFetch();
        }

        int throttleTimeMs = request.Throttle(_items.Bytes);
        ShareReply reply = new(request, _services.Cluster, Acknowledgements, _items);
        reply.Write(throttleTimeMs, _config.Partitions.LockDuration);
        Release();
        request.EndReply();
    }

    private void CountFetch()
    {
        bool hasFailed = false;
        foreach (ref readonly ShareFetchItem item in _items.All)
        {
            hasFailed |= item.Error != ErrorCode.None;
            if (item.Region.Count > 0)
            {
                item.Leader!.Partition.Topic?.Counters.Add(Replication.TopicCount.BytesOut, item.Region.Count);
                item.Leader.Partition.Traffic.AddOut(item.Region.Count);
            }
        }

        _services.Traffic.AllTopics.Add(Replication.TopicCount.BytesOut, _items.Bytes);
        _services.Delivery.Counters.Add(ShareCount.Fetches);
        if (hasFailed)
        {
            _services.Delivery.Counters.Add(ShareCount.FailedFetches);
        }
    }

    private void Release()
    {
        _stage = Stage.Free;
        _mailbox.Disarm(_deadline);
        _mailbox.Disarm(_proofTimeout);
        _items.Clear();
        Acknowledgements.Clear();
        (_request, _session, _authorizedBy) = (null!, null!, null);
        (_isOverdue, _isCancelled) = (false, false);
        if (_pool.Count < PooledMax && _items.Capacity + Acknowledgements.Capacity <= PooledCapacityMax)
        {
            _pool.Push(this);
        }
    }
}
