using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// A request that is answered in parts by several shards. The response is sent when all parts are complete. A request
/// with many parts lets others run in between.
/// </summary>
/// <remarks>
/// It moves to the mailbox of each part, while earlier parts may complete on others. A lock guards the response. It is
/// not held while a driver runs, whose timers may complete parts of other requests.
/// </remarks>
internal abstract class GatheringCall<TShard, TResponse>(
    CoordinatorDrivers<TShard> drivers, IReplyTo<TResponse> receiver, TResponse response) : WorkItem
    where TShard : class, ICoordinatorShard
{
    private readonly Lock _gate = new();
    private IEnumerator<CoordinatorCall<TShard>>? _parts;
    private CoordinatorCall<TShard>? _next;
    private CoordinatorDriver<TShard> _driver = drivers.Next();

    // Starts at 1 for the request itself, so that it is not completed while parts are still being requested.
    private int _open = 1;

    protected TResponse Response { get; } = response;

    /// <summary>How many parts are requested in one turn of the mailbox, which then takes about 1 ms.</summary>
    protected virtual int WeightPerTurn => 256;

    public void Submit() => _driver.Submit(this);

    public sealed override void Run()
    {
        for (int weight = 0; weight < WeightPerTurn;)
        {
            if ((_next ??= NextPart()) is not { } next)
            {
                _parts!.Dispose();
                Close();
                return;
            }

            next.Driver = drivers.Of(next.Partition);
            if (next.Driver != _driver)
            {
                _driver = next.Driver;
                break;
            }

            _next = null;
            Interlocked.Increment(ref _open);
            _driver.Execute(next);
            weight += next is Part part ? part.Weight : 1;
        }

        Submit();
    }

    /// <summary>The parts, each created when it is its turn.</summary>
    protected abstract IEnumerable<CoordinatorCall<TShard>> Parts();

    /// <summary>Called when all parts are complete.</summary>
    protected virtual void Finish()
    {
    }

    private CoordinatorCall<TShard>? NextPart()
    {
        lock (_gate)
        {
            _parts ??= Parts().GetEnumerator();
            return _parts.MoveNext() ? _parts.Current : null;
        }
    }

    private void Close()
    {
        int open = Interlocked.Decrement(ref _open);
        Invariant.That(open >= 0);
        if (open == 0)
        {
            Finish();
            receiver.Reply(Response);
        }
    }

    /// <summary>A part that is answered by one partition.</summary>
    protected abstract class Part(GatheringCall<TShard, TResponse> whole, int partition)
        : CoordinatorCall<TShard>(partition), ICoordinatorCompletion
    {
        private bool _isClosed;

        /// <summary>How much more than a simple part it costs; some parts know only afterwards.</summary>
        public int Weight { get; set; } = 1;

        public sealed override CoordinatorResult Execute(TShard shard, CoordinatorTime now, long committed)
        {
            lock (whole._gate)
            {
                return ExecutePart(shard, now, committed);
            }
        }

        public sealed override void Refuse(ErrorCode error)
        {
            if (!_isClosed)
            {
                Complete(error);
            }
        }

        public virtual bool HoldsAt(long committed) => false;

        void ICoordinatorCompletion.Complete(ErrorCode error, CoordinatorTime now) => Complete(error);

        /// <inheritdoc cref="CoordinatorCall{TShard}.Execute"/>
        protected abstract CoordinatorResult ExecutePart(TShard shard, CoordinatorTime now, long committed);

        /// <summary>
        /// Adds an error to the response; without an error, this part of the response is complete already.
        /// </summary>
        protected abstract void Fill(ErrorCode error);

        protected void Complete(ErrorCode error)
        {
            Invariant.That(!_isClosed);
            _isClosed = true;
            lock (whole._gate)
            {
                Fill(error);
            }

            whole.Close();
        }
    }
}
