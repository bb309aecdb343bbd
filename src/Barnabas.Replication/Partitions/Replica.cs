using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Replication;

/// <summary>
/// What leader and follower of a partition share on this broker: the log, the leadership, and the requests that wait
/// for progress.
/// </summary>
/// <remarks>
/// Changes are made under the gate of the log, see <see cref="Enter"/>. The log is replaced when the replica moves to
/// another log directory (KIP-113).
/// </remarks>
internal sealed class Replica(PartitionLog? log)
{
    private const int AppendWaitMs = 2;
    private const int HangCheckMs = 100;

    /// <summary>Orders new configurations and replacements of logs. Shared, since it is rare and brief.</summary>
    private static readonly Lock Configuring = new();

    private PartitionLog? _log = log;
    private PartitionLeadership _leadership = PartitionLeadership.Unknown;
    private WaiterList? _waiters;
    private volatile bool _isRetired;

    /// <summary>Raised at the beginning and the end of each append as the leader, so it is odd during one.</summary>
    private long _appendPhase;

    /// <summary>The phase that somebody has waited for in vain.</summary>
    private long _blockedPhase = -1;

    /// <summary>False if the log could not be opened.</summary>
    public bool HasLog => _log is not null;

    public PartitionLog Log
    {
        get
        {
            PartitionLog? current = Volatile.Read(ref _log);
            Invariant.That(current is not null);
            return current;
        }
    }

    /// <summary>Set under the gate, if there is a log.</summary>
    public PartitionLeadership Leadership
    {
        get => Volatile.Read(ref _leadership);
        set => Volatile.Write(ref _leadership, value);
    }

    /// <summary>See <see cref="Partition.IsRetired"/>.</summary>
    public bool IsRetired => _isRetired;

    /// <summary>
    /// Takes the gate of the log, which housekeeping takes as well. If the log was replaced meanwhile, takes that of
    /// the new one.
    /// </summary>
    public Lock.Scope Enter()
    {
        while (true)
        {
            PartitionLog current = Log;
            Lock.Scope scope = current.Gate.EnterScope();
            if (ReferenceEquals(current, Volatile.Read(ref _log)))
            {
                return scope;
            }

            scope.Dispose();
        }
    }

    /// <summary>Like <see cref="Enter"/>; meanwhile <see cref="TryEnter"/> may give up.</summary>
    public AppendScope EnterToAppend() => new(this);

    /// <summary>
    /// Like <see cref="Enter"/>, but false if an append holds the gate for long. Only the first callers wait for it.
    /// The waiters are notified when that append ends, whatever its result.
    /// </summary>
    public bool TryEnter(out Lock.Scope scope)
    {
        Lock gate = Log.Gate;
        while (!gate.TryEnter())
        {
            long phase = Volatile.Read(ref _appendPhase);
            if (phase == Volatile.Read(ref _blockedPhase))
            {
                scope = default;
                return false;
            }

            if (gate.TryEnter(AppendWaitMs))
            {
                break;
            }

            if (long.IsOddInteger(phase))
            {
                Interlocked.Exchange(ref _blockedPhase, phase);
            }
        }

        scope = Enter();
        gate.Exit();
        return true;
    }

    /// <summary>Like <see cref="Enter"/>, but false if the gate is held and its disk is known to hang.</summary>
    public bool TryEnterUnlessHanging(out Lock.Scope scope)
    {
        PartitionLog current = Log;
        while (!current.Gate.TryEnter(HangCheckMs))
        {
            if (current.Hangs)
            {
                scope = default;
                return false;
            }
        }

        scope = Enter();
        current.Gate.Exit();
        return true;
    }

    /// <summary>Does not wait for the gate, which a hanging disk can hold, unless copying starts or stops.</summary>
    public void Configure(LogConfig config)
    {
        if (config.Tiering?.IsCopyDisabled == Log.Config.Tiering?.IsCopyDisabled)
        {
            lock (Configuring)
            {
                Log.Configure(config);
            }

            return;
        }

        // Retention must not choose segments by the local limits, and then find that they need no copy.
        using (Enter())
        {
            Log.Configure(config);
        }
    }

    /// <summary>Continues with another log that has the same records.</summary>
    /// <param name="replace">
    /// Called under the gate, so that nothing is appended meanwhile. Returns null to keep the current log.
    /// </param>
    public bool TryReplaceLog(Func<PartitionLog, PartitionLog?> replace)
    {
        using (Enter())
        {
            if (IsRetired || replace(Log) is not { } next)
            {
                return false;
            }

            lock (Configuring)
            {
                next.Configure(Log.Config);
                Volatile.Write(ref _log, next);
            }
        }

        NotifyWaiters();
        return true;
    }

    public void Retire() => _isRetired = true;

    public void NotifyWaiters()
    {
        // Together with the full fences in Add: either this read sees the waiter, or the waiter's second check sees the
        // progress that was published before this call.
        Interlocked.MemoryBarrier();
        Volatile.Read(ref _waiters)?.Notify();
    }

    public void Add(PartitionWaiter waiter, Partition partition)
    {
        // Created for the first waiter, because most partitions never have one.
        WaiterList waiters = Volatile.Read(ref _waiters)
            ?? Interlocked.CompareExchange(ref _waiters, new WaiterList(partition), null)
            ?? _waiters!;
        waiters.Add(waiter);
    }

    public void Remove(PartitionWaiter waiter) => Volatile.Read(ref _waiters)?.Remove(waiter);

    public ref struct AppendScope
    {
        private readonly Replica _replica;
        private Lock.Scope _gate;

        internal AppendScope(Replica replica)
        {
            _replica = replica;
            _gate = replica.Enter();
            Volatile.Write(ref replica._appendPhase, replica._appendPhase + 1);
        }

        public void Dispose()
        {
            long phase = _replica._appendPhase;
            Volatile.Write(ref _replica._appendPhase, phase + 1);
            _gate.Dispose();
            if (Volatile.Read(ref _replica._blockedPhase) == phase)
            {
                _replica.NotifyWaiters();
            }
        }
    }
}
