using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Broker;

/// <summary>
/// Appends the batches that would hold up a reactor: those that expand too far, need a schema check, or are the first
/// of a log whose topic id is not synced yet. The sync runs on a blocking mailbox, the rest on that for bulk requests,
/// one batch in each turn. Then the job continues on the mailbox of its request. Later records cannot overtake them:
/// the connection is not read from meanwhile, or later requests wait in the <see cref="VerifiedProduceQueue"/>.
/// </summary>
/// <param name="bytes">Where the records of the job's items are.</param>
/// <param name="release">Called once <paramref name="bytes"/> are not needed any more.</param>
internal sealed class PostponedProduce(
    ProduceHandler handler, ProduceJob job, Request request, Memory<byte> bytes, Action release)
    : WorkItem, IParkedRequest
{
    private readonly IMailbox _worker = request.Workspace.BulkRequests;
    private readonly IMailbox _home = request.Mailbox;
    private readonly Connection _connection = request.Connection;
    private readonly ProduceJobPool _jobs = request.Scratch<ProduceJobPool>();
    private readonly short _version = request.Version;
    private volatile bool _isCancelled;
    private int _next;
    private int _syncing;
    private bool _isDone;
    private bool _hasFailed;
    private TimeSpan _took;

    /// <summary>On the mailbox of the request.</summary>
    public void Begin()
    {
        request.Parked = this;
        for (int i = 0; i < job.Items.Length; i++)
        {
            if (job.Items[i].AwaitsTopicId)
            {
                SyncTopicId(i);
            }
        }

        if (_syncing == 0)
        {
            _worker.Post(this);
        }
    }

    /// <summary>
    /// The connection is closed: batches that need the bulk mailbox are not appended any more. With acks=0 a producer
    /// may close it as soon as it has sent the records, so those still are.
    /// </summary>
    public void Cancel() => _isCancelled = job.Acks != 0;

    public override void Run()
    {
        if (_isDone)
        {
            Continue();
            return;
        }

        MonotonicTime began = _connection.Counters.Now;
        bool awaitsSchemas = false;
        try
        {
            _isDone = _isCancelled || !TryFindNext();
            if (!_isDone && job.Items[_next].SchemaCheck is { IsDone: false })
            {
                BeginSchemaChecks();
                awaitsSchemas = true;
            }
            else if (!_isDone)
            {
                ref ProduceItem item = ref job.Items[_next];
                Span<byte> records = RecordsOf(item).Span;
                handler.AppendPartition(ref item, job.Acks, _version, records, ErrorCode.None, _worker.Now);
            }
        }
        catch
        {
            _hasFailed = _isDone = true;
            throw;
        }
        finally
        {
            _took += _connection.Counters.Now - began;
            if (!awaitsSchemas)
            {
                (_isDone ? _home : _worker).Post(this);
            }
        }
    }

    /// <summary>
    /// Each batch is appended after its own sync. If it waited for the others, a retry and newer records could overtake
    /// it.
    /// </summary>
    private void SyncTopicId(int index)
    {
        _syncing++;
        handler.TopicIds.Start(
            job.Items[index].Partition!.Log, () => _home.Post(new ActionItem(() => AppendSynced(index))));
    }

    /// <summary>On the mailbox of the request, so that small batches do not wait behind bulk requests.</summary>
    private void AppendSynced(int index)
    {
        try
        {
            ref ProduceItem item = ref job.Items[index];
            ExpansionBudget budget = _jobs.BudgetOf(_connection, _home.Now);
            IBlockingCaller caller = request.Workspace.Detached;
            Span<byte> records = RecordsOf(item).Span;
            handler.AppendPartition(ref item, job.Acks, _version, records, ErrorCode.None, _home.Now, budget, caller);
        }
        catch
        {
            _hasFailed = true;
            throw;
        }
        finally
        {
            if (--_syncing == 0)
            {
                _isDone = _hasFailed || !TryFindNext();
                (_isDone ? _home : _worker).Post(this);
            }
        }
    }

    /// <summary>False if no batch is left.</summary>
    private bool TryFindNext()
    {
        Span<ProduceItem> items = job.Items;
        while (_next < items.Length && !items[_next].IsPostponed)
        {
            _next++;
        }

        return _next < items.Length;
    }

    private Memory<byte> RecordsOf(in ProduceItem item) => bytes.Slice(item.RecordsOffset, item.RecordsLength);

    /// <summary>All at once, so that they share one request to the registry. The last one to end posts this.</summary>
    private void BeginSchemaChecks()
    {
        int open = 1;
        foreach (ref readonly ProduceItem item in job.Items)
        {
            if (item.SchemaCheck is { IsDone: false } check)
            {
                Interlocked.Increment(ref open);
                handler.Schemas.Begin(item.Partition!, RecordsOf(item), check, OnDone);
            }
        }

        OnDone();

        void OnDone()
        {
            if (Interlocked.Decrement(ref open) == 0)
            {
                _worker.Post(this);
            }
        }
    }

    private void Continue()
    {
        release();
        request.Parked = null;
        request.Cost.Add(_took);
        if (_hasFailed)
        {
            request.Abort();
            return;
        }

        if (_isCancelled)
        {
            job.Cancel();
            return;
        }

        if (request.IsLong)
        {
            job.Finish();
            return;
        }

        // While it waits for its replicas, later requests may be appended.
        request.StopsReading = false;
        job.Finish();
        _connection.ResumeIfPossible();
    }
}
