using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Runs the coordinator runtime on a mailbox. Requests, leadership changes, high watermarks and timers are handled
/// there, one at a time. Logs are read and replayed on a blocking mailbox, some partitions at the same time. Jobs of
/// shards run on another one, so that a long job does not delay the loading of a partition.
/// </summary>
/// <remarks>
/// Public methods may be called from any thread.
/// </remarks>
internal sealed class CoordinatorDriver<TShard>
    where TShard : class, ICoordinatorShard
{
    private readonly CoordinatorRuntime<TShard> _runtime;
    private readonly TimeProvider _time;
    private readonly IMailbox _mailbox;
    private readonly IMailbox _loader;
    private readonly IMailbox _jobs;
    private readonly WakeTimer _wake;
    private readonly HighWatermarkItem[] _highWatermarks;
    private readonly Stack<LoadItem> _idleLoaders = new();
    private bool _isRunning;

    /// <param name="loaders">One for each partition that may be loaded at the same time.</param>
    internal CoordinatorDriver(
        CoordinatorRuntime<TShard> runtime,
        TimeProvider time,
        IMailbox mailbox,
        IMailbox loader,
        IMailbox jobs,
        params ReadOnlySpan<CoordinatorLoader<TShard>> loaders)
    {
        _runtime = runtime;
        _time = time;
        _mailbox = mailbox;
        _loader = loader;
        _jobs = jobs;
        _wake = new WakeTimer(this);
        _highWatermarks = new HighWatermarkItem[runtime.Partitions.Count];
        for (int i = 0; i < _highWatermarks.Length; i++)
        {
            _highWatermarks[i] = new HighWatermarkItem(this, i);
        }

        foreach (CoordinatorLoader<TShard> idle in loaders)
        {
            _idleLoaders.Push(new LoadItem(this, idle));
        }
    }

    private CoordinatorTime Now => new(_mailbox.Now, _time.UnixMilliseconds);

    /// <summary>The state of a loaded partition. Only from the mailbox.</summary>
    internal TShard? Shard(int partition) => _runtime.Partitions[partition].Shard;

    /// <summary>Starts serving; before that, all requests fail with COORDINATOR_NOT_AVAILABLE.</summary>
    public void Start() => _mailbox.Post(new SwitchItem(this, on: true));

    /// <summary>Unloads all partitions, answers their waiting requests, and refuses further ones.</summary>
    public void Stop() => _mailbox.Post(new SwitchItem(this, on: false));

    public void OnLeadershipGained(int partition, LeaderEpoch epoch) =>
        _mailbox.Post(new LeadershipItem(this, partition, epoch, gained: true));

    public void OnLeadershipLost(int partition, LeaderEpoch epoch) =>
        _mailbox.Post(new LeadershipItem(this, partition, epoch, gained: false));

    /// <summary>The topic was deleted, and nobody reports its high watermarks any more.</summary>
    public void OnDeleted()
    {
        foreach (HighWatermarkItem highWatermark in _highWatermarks)
        {
            highWatermark.Reset();
        }

        _mailbox.Post(new DeletionItem(this));
    }

    /// <summary>
    /// If the high watermark advances several times before the next turn, only the latest value is processed.
    /// </summary>
    public void OnHighWatermark(int partition, LeaderEpoch epoch, Offset highWatermark)
    {
        // An append by the coordinator returns the high watermark itself.
        if (!_mailbox.IsCurrent || !_runtime.Partitions[partition].IsAppending)
        {
            _highWatermarks[partition].Post(_mailbox, epoch, highWatermark);
        }
    }

    public void Submit(CoordinatorCall<TShard> call)
    {
        call.Driver = this;
        _mailbox.Post(call);
    }

    /// <summary>
    /// The same for a request that takes some microseconds: the caller executes it itself if the coordinator has
    /// nothing else to do. The reply may come before this returns.
    /// </summary>
    public void SubmitShort(CoordinatorCall<TShard> call)
    {
        if (_mailbox.TryEnter())
        {
            try
            {
                // Timers that are due come first, and what they start can take long.
                if (_runtime.Wake > _mailbox.Now)
                {
                    Execute(call);
                    return;
                }
            }
            finally
            {
                _mailbox.Leave();
            }
        }

        Submit(call);
    }

    /// <summary>Runs an item on the coordinator's mailbox, which may then call several shards.</summary>
    public void Submit(WorkItem item) => _mailbox.Post(item);

    /// <summary>Executes a request. Only from the coordinator's mailbox.</summary>
    internal void Execute(CoordinatorCall<TShard> call)
    {
        if (!_isRunning)
        {
            call.Refuse(ErrorCode.CoordinatorNotAvailable);
            return;
        }

        ErrorCode error = call.Check();
        if (error != ErrorCode.None)
        {
            call.Refuse(error);
            return;
        }

        _runtime.Execute(call, Now);
        EndTurn();
    }

    private void Switch(bool on)
    {
        _isRunning = on;
        if (on)
        {
            return;
        }

        foreach (CoordinatorPartition<TShard> partition in _runtime.Partitions)
        {
            _runtime.LoseLeadership(partition.Index, partition.Epoch, Now);
        }

        _mailbox.Disarm(_wake);
    }

    private void ChangeLeadership(int partition, LeaderEpoch epoch, bool gained)
    {
        if (!gained)
        {
            _runtime.LoseLeadership(partition, epoch, Now);
        }
        else if (_isRunning)
        {
            _runtime.GainLeadership(partition, epoch, Now);
        }

        EndTurn();
    }

    private void Delete()
    {
        foreach (CoordinatorPartition<TShard> partition in _runtime.Partitions)
        {
            _runtime.Delete(partition.Index, Now);
        }

        EndTurn();
    }

    private void LoadNext()
    {
        while (_idleLoaders.Count > 0 && _runtime.TryTakeLoad(out CoordinatorLoad<TShard>? next))
        {
            _idleLoaders.Pop().Begin(next);
        }
    }

    private void EndLoad(LoadItem loader, CoordinatorLoad<TShard> load)
    {
        _idleLoaders.Push(loader);
        _runtime.EndLoad(load, Now);
        EndTurn();
        loader.RestIfIdle();
    }

    private void EndTurn()
    {
        LoadNext();
        while (_runtime.TryTakeJob(out CoordinatorJobs.StartedJob started))
        {
            _jobs.Post(new JobItem(this, started));
        }

        MonotonicTime wake = _runtime.Wake;
        if (wake == MonotonicTime.Never)
        {
            return;
        }

        // If the timer fires too early, nothing is due, and it is armed again.
        if (!_wake.IsArmed || wake < _wake.Deadline)
        {
            TimeSpan delay = wake - _mailbox.Now;
            _mailbox.Arm(_wake, delay > TimeSpan.Zero ? delay : TimeSpan.Zero);
        }
    }

    private void WakeUp()
    {
        _runtime.Advance(Now);
        EndTurn();
    }

    private void AdvanceHighWatermark(int partition, LeaderEpoch epoch, Offset highWatermark)
    {
        _runtime.OnHighWatermark(partition, epoch, highWatermark, Now);
        EndTurn();
    }

    private sealed class SwitchItem(CoordinatorDriver<TShard> driver, bool on) : WorkItem
    {
        public override void Run() => driver.Switch(on);
    }

    private sealed class DeletionItem(CoordinatorDriver<TShard> driver) : WorkItem
    {
        public override void Run() => driver.Delete();
    }

    private sealed class LeadershipItem(
        CoordinatorDriver<TShard> driver, int partition, LeaderEpoch epoch, bool gained) : WorkItem
    {
        public override void Run() => driver.ChangeLeadership(partition, epoch, gained);
    }

    // Runs on the loading mailbox until the partition is loaded, in steps, between which others get turns; and then on
    // the coordinator's.
    private sealed class LoadItem(CoordinatorDriver<TShard> driver, CoordinatorLoader<TShard> loader) : WorkItem
    {
        private CoordinatorLoad<TShard>? _load;
        private bool _hasEnded;

        public void Begin(CoordinatorLoad<TShard> load)
        {
            _load = load;
            driver._loader.Post(this);
        }

        public void RestIfIdle()
        {
            if (_load is null)
            {
                loader.Rest();
            }
        }

        public override void Run()
        {
            CoordinatorLoad<TShard> load = _load!;
            if (_hasEnded)
            {
                (_load, _hasEnded) = (null, false);
                driver.EndLoad(this, load);
                return;
            }

            _hasEnded = !TryStep(load);
            (_hasEnded ? driver._mailbox : driver._loader).Post(this);
        }

        private bool TryStep(CoordinatorLoad<TShard> load)
        {
            try
            {
                return loader.Step(load);
            }
            catch (Exception broken) when (broken is not ProcessEndException)
            {
                load.Failure = broken.Message;
                return false;
            }
        }
    }

    // Runs twice: on the blocking mailbox, where it computes, and on the coordinator's, where the shard handles the
    // result.
    private sealed class JobItem(CoordinatorDriver<TShard> driver, CoordinatorJobs.StartedJob started) : WorkItem
    {
        private bool _isComputed;
        private Exception? _failure;

        public override void Run()
        {
            if (_isComputed)
            {
                driver._runtime.Finish(started, _failure, driver.Now);
                driver.EndTurn();
                return;
            }

            try
            {
                started.Job.Compute();
            }
            catch (Exception failure) when (failure is not ProcessEndException)
            {
                _failure = failure;
            }

            _isComputed = true;
            driver._mailbox.Post(this);
        }
    }

    private sealed class WakeTimer(CoordinatorDriver<TShard> driver) : TimerItem
    {
        public override void Fire() => driver.WakeUp();
    }

    private sealed class HighWatermarkItem(CoordinatorDriver<TShard> driver, int partition) : WorkItem
    {
        private readonly Lock _lock = new();
        private LeaderEpoch _epoch = LeaderEpoch.None;
        private Offset _highWatermark;

        public void Post(IMailbox mailbox, LeaderEpoch epoch, Offset highWatermark)
        {
            lock (_lock)
            {
                if (epoch < _epoch || (epoch == _epoch && highWatermark <= _highWatermark))
                {
                    return;
                }

                _epoch = epoch;
                _highWatermark = highWatermark;
            }

            mailbox.Post(this);
        }

        public void Reset()
        {
            lock (_lock)
            {
                (_epoch, _highWatermark) = (LeaderEpoch.None, default);
            }
        }

        public override void Run()
        {
            LeaderEpoch epoch;
            Offset highWatermark;
            lock (_lock)
            {
                (epoch, highWatermark) = (_epoch, _highWatermark);
            }

            driver.AdvanceHighWatermark(partition, epoch, highWatermark);
        }
    }
}
