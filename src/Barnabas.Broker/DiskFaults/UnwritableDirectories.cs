using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// The log directories of a broker that are full or hang. The controller gives their partitions to replicas that can
/// write (I-54), unless a group coordinator has to wait for its disk. From any thread.
/// </summary>
/// <param name="metadata">
/// The directory of the metadata log; null with ZooKeeper. If it cannot be written, none counts as writable.
/// </param>
internal sealed class UnwritableDirectories(LogDirectories directories, LogDirectory? metadata, IBrokerEvents events)
{
    private const string Stalled = "This broker cannot follow the metadata because of its disk. It takes no records "
        + "and sends clients to other brokers";

    private const string Waits = "This broker waits for the disk, since it coordinates groups whose next coordinator "
        + "may be Apache Kafka or an earlier release. If the disk does not recover, stop the broker, and check for "
        + "offsets of topics that were deleted meanwhile";

    private static readonly TimeSpan WaitCheckInterval = TimeSpan.FromSeconds(1);

    private volatile DiskWatch[] _watches = [];
    private volatile StallWatch? _stalls;
    private volatile StallWatch? _blockedReactors;
    private volatile bool _isMetadataLogFull;
    private volatile HangState _hang;
    private volatile bool _isStopped;
    private TimeProvider _time = null!;
    private ActionTimer? _waitCheck;
    private bool _wasStalled;

    /// <summary>Raised on the mailbox of the watches, which never blocks on a disk.</summary>
    public event Action? Changed;

    private enum HangState
    {
        None,

        /// <summary>The broker keeps its partitions, until the hang and any stall have ended.</summary>
        Waiting,

        /// <summary>The broker gives way, until the hang has ended.</summary>
        Yielding,
    }

    /// <summary>
    /// See <see cref="StallWatch"/>. No directory can be written then. A broker that waits for its disk has no
    /// successor, so it serves as Apache Kafka does, unless old requests pile up behind a blocked reactor.
    /// </summary>
    public bool IsStalled => YieldsToStall || (_hang == HangState.Waiting && _blockedReactors is { IsStalled: true });

    /// <summary>True during a stall for which the broker gives up its partitions.</summary>
    public bool YieldsToStall => IsBehind && (_hang != HangState.Waiting || _isMetadataLogFull);

    /// <summary>True while the broker waits for its disk, and does not even know what it has yet to apply.</summary>
    public bool MayMissChanges =>
        IsBehind && _hang == HangState.Waiting && _stalls!.IsCaughtUp(_time.Monotonic) != true;

    /// <summary>See <see cref="OffsetsTakeover.MustStay"/>. Set before the start; called on any thread.</summary>
    public Func<bool> MustStay { get; set; } = static () => false;

    public bool IsEmpty => !YieldsToStall && !Impaired.Any();

    /// <summary>Also true during a hang that the broker waits out.</summary>
    public bool HasProblems => IsStalled || Faulty.Any();

    public bool ContainsAll =>
        directories.All.All(directory => directory.OfflineReason is not null || Contains(directory));

    /// <summary>One sentence for each directory, and one for a stall.</summary>
    public IReadOnlyList<string> Problems =>
        [.. Faulty.Select(watch => Describe(watch, watch.Fault)).Append(IsStalled ? Stalled : null).OfType<string>()];

    public IEnumerable<Uuid> Ids => directories.All.Where(Contains).Select(static directory => directory.Id);

    private bool IsBehind => _stalls is { IsStalled: true };

    private IEnumerable<DiskWatch> Faulty =>
        _watches.Where(static watch => watch is { Fault: not DiskFault.None, Directory.OfflineReason: null });

    /// <summary>Those whose replicas give way.</summary>
    private IEnumerable<DiskWatch> Impaired => Faulty.Where(watch => !IsWaitedOut(watch.Fault));

    /// <summary>Why a directory cannot be written, which may be the fault of another; null if it can.</summary>
    public (string Problem, DiskFault Fault)? CauseOf(LogDirectory directory) => CauseOf(directory, Faulty, IsStalled);

    /// <summary>A replica without a log counts if no directory could take it.</summary>
    public bool Contains(Partition partition) => !IsEmpty
        && (partition.IsOnline && directories.Holding(partition.Log) is { } home ? Contains(home) : ContainsAll);

    /// <summary>Blocks: a broker that starts without room must not join an ISR.</summary>
    /// <param name="mailbox">Never blocks on a disk.</param>
    /// <param name="hasPeers">False while no other broker could take over.</param>
    public void Start(
        NodeSeams seams, IMailbox mailbox, IMetadataSource source, TimeSpan hangTimeout, Func<bool> hasPeers)
    {
        _time = seams.Time;
        StallWatch stalls = new(source, seams.Network.Reactors, mailbox)
        {
            IsPossible = () => _isMetadataLogFull || Faulty.Any(static watch => watch.Fault == DiskFault.Hangs),
            Changed = OnStall,
        };
        _stalls = stalls;
        _blockedReactors = new StallWatch(source, seams.Network.Reactors, mailbox)
        {
            WatchesOnlyReactors = true,
            IsPossible = () => _hang == HangState.Waiting,
            Changed = OnStall,
        };
        _waitCheck = new ActionTimer(() => OnChanged(mailbox, watch: null));
        _watches = [.. directories.All.Union(metadata is null ? [] : [metadata]).Select(directory =>
            new DiskWatch(directory, seams.Scheduler, mailbox, hangTimeout)
            {
                LooksForHangs = () => hangTimeout > TimeSpan.Zero && hasPeers(),
                Changed = watch => OnChanged(mailbox, watch),
            })];
        Array.ForEach(_watches, watch => watch.Start(checksRoom: hasPeers()));
        stalls.Check();
    }

    /// <summary>The quorum has found no room for records or a snapshot, or has room again.</summary>
    public void OnMetadataRoom(bool isFull)
    {
        _isMetadataLogFull = isFull;
        _stalls?.Check();
    }

    public void Stop()
    {
        _isStopped = true;
        Array.ForEach(_watches, static watch => watch.Stop());
        _stalls?.Stop();
        _blockedReactors?.Stop();
    }

    private bool Contains(LogDirectory directory) => CauseOf(directory, Impaired, YieldsToStall) is not null;

    private (string Problem, DiskFault Fault)? CauseOf(
        LogDirectory directory, IEnumerable<DiskWatch> watches, bool isStalled)
    {
        foreach (DiskWatch watch in watches.OrderBy(watch => watch.Directory != directory))
        {
            DiskFault fault = watch.Fault;
            if (Describe(watch, fault) is { } problem
                && (watch.Directory == directory
                    || watch.Directory == metadata
                    || (isStalled && fault == DiskFault.Hangs)))
            {
                return (problem, fault);
            }
        }

        return isStalled ? (Stalled, _isMetadataLogFull ? DiskFault.Full : DiskFault.Hangs) : null;
    }

    private string? Describe(DiskWatch watch, DiskFault fault) =>
        IsWaitedOut(fault) ? $"{watch.Describe(fault)}. {Waits}" : watch.Describe(fault);

    private bool IsWaitedOut(DiskFault fault) => fault == DiskFault.Hangs && _hang != HangState.Yielding;

    /// <param name="watch">Null if only <see cref="MustStay"/> or the stall may have changed.</param>
    private void OnChanged(IMailbox mailbox, DiskWatch? watch)
    {
        DiskWatch? hanging = Faulty.FirstOrDefault(static faulty => faulty.Fault == DiskFault.Hangs);
        HangState before = _hang;
        _hang = hanging is null ? (before == HangState.Waiting && (IsBehind || IsStalled) ? before : HangState.None)
            : before != HangState.Yielding && MustStay() ? HangState.Waiting
            : HangState.Yielding;
        if (_hang == HangState.Waiting && !_isStopped)
        {
            mailbox.Arm(_waitCheck!, WaitCheckInterval);
            _blockedReactors!.Check();
        }

        if (IsStalled != _wasStalled)
        {
            OnStall();
        }

        if ((watch ?? (_hang != before ? hanging : null)) is { } changed)
        {
            _stalls!.Check();
            Changed?.Invoke();
            Log(changed);
        }
    }

    private void OnStall()
    {
        Changed?.Invoke();
        if (IsStalled == _wasStalled)
        {
            return;
        }

        _wasStalled = !_wasStalled;
        if (_wasStalled)
        {
            events.ClusterImpaired(Stalled);
        }
        else
        {
            events.ClusterChanged("This broker follows the metadata again");
        }
    }

    private void Log(DiskWatch watch)
    {
        if (Describe(watch, watch.Fault) is { } problem)
        {
            events.ClusterImpaired(IsWaitedOut(watch.Fault)
                ? problem
                : $"{problem}. In-sync replicas on other brokers take over until it can be written");
        }
        else
        {
            events.ClusterChanged($"Log directory {watch.Directory.Path} can be written again");
        }
    }
}
