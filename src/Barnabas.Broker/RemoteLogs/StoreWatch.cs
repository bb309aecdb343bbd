using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>Probes the remote store, and tells operators that it fails and how long the disks will last.</summary>
internal sealed class StoreWatch
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // The metadata topic is unavailable for a moment at each start and election.
    private static readonly TimeSpan StallMin = TimeSpan.FromSeconds(30);

    private readonly TieringContext _context;
    private readonly Func<IEnumerable<RemoteLogFigures>> _figures;
    private readonly Dictionary<string, DiskForecast> _forecasts = [];
    private MonotonicTime? _stalledSince;
    private volatile NodeReason? _stall;
    private volatile int _secondsLeft = -1;
    private volatile bool _isStopped;

    public StoreWatch(TieringContext context, Func<IEnumerable<RemoteLogFigures>> figures) =>
        (_context, _figures) = (context, figures);

    /// <summary>Why a store that answers does not allow local deletions. From any thread.</summary>
    public Cause? Doubt
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Those of <see cref="HiddenRecords"/> and <see cref="DiscardedLogs"/>. From any thread.</summary>
    public NodeReason[] Findings
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = [];

    public void Start()
    {
        // Apart, because a probe of a network file system can hang for ever.
        Repeat("remote-probe", Probe);
        Repeat("remote-space", () =>
        {
            FindStall();
            Forecast();
        });
    }

    public void Stop() => _isStopped = true;

    /// <summary>A source for <see cref="NodeReasons"/>. From any thread.</summary>
    public IEnumerable<NodeReason> Find(ReasonQuery query) =>
        query.Group is not null ? []
        : Current() is { } reason ? [reason with { Count = _secondsLeft }, .. Findings]
        : Findings;

    private static string StateOf(StoreCall call) => call switch
    {
        StoreCall.Probe => "unavailable",
        StoreCall.Upload => "failing uploads",
        StoreCall.Read => "failing reads",
        StoreCall.Verify => "returning damaged data",
        _ => "failing deletions",
    };

    // The wrong store explains failing reads.
    private NodeReason? Current() =>
        _context.Store.Trouble is { } trouble && (trouble.Call == StoreCall.Probe || _stall is null)
            ? Reason(StateOf(trouble.Call), trouble.Message, trouble.Segment?.Topic, trouble.First)
            : _stall;

    private NodeReason Reason(string state, string detail, string? topic, MonotonicTime since) =>
        new(ReasonCodes.RemoteStoreFailing, state)
        {
            Detail = detail,
            OtherTopic = topic,
            AgeMs = (long)(_context.Now - since).TotalMilliseconds,
        };

    private void Repeat(string name, Action work)
    {
        IMailbox mailbox = _context.Seams.Scheduler.CreateBlockingMailbox(name, threads: 1);
        mailbox.Post(new ActionItem(Run));

        void Run()
        {
            if (!_isStopped)
            {
                work();
                mailbox.Arm(new ActionTimer(Run), Interval);
            }
        }
    }

    private void Probe()
    {
        _context.Store.Probe();
        if (!_isStopped && _context.Store.Trouble is { Call: StoreCall.Probe } trouble)
        {
            _context.Report("use", "its store", trouble.Message);
        }
    }

    // Uploads also stop for causes outside the store.
    private void FindStall()
    {
        RemoteLogFigures? stalled = _context.Store.Trouble is null
            ? _figures().FirstOrDefault(static log => log is { Problem: not null, CopyLagSegments: > 0 })
            : null;
        Cause? cause = _context.Store.Trouble is { Call: StoreCall.Probe } ? null
            : Doubt ?? (stalled is null
                ? null
                : new("missing uploads", $"{stalled.Partition}: {stalled.Problem}", stalled.Partition.Topic, StallMin));
        _stalledSince = cause is null ? null : _stalledSince ?? _context.Now;
        _stall = _stalledSince is { } since && _context.Now - since >= cause!.ReportedAfter
            ? Reason(cause.State, cause.Detail, cause.Topic, since)
            : null;
    }

    private void Forecast()
    {
        // Only the time without uploads counts: they free space.
        if (_stall is null && _context.Store.Trouble?.Call is not (StoreCall.Probe or StoreCall.Upload))
        {
            _forecasts.Clear();
        }

        _secondsLeft = (int)(_context.Configs.Node.LogDirectories.Min(TimeLeftIn)?.TotalSeconds ?? -1);
    }

    private TimeSpan? TimeLeftIn(string directory)
    {
        try
        {
            _forecasts.TryAdd(directory, new DiskForecast());
            return _forecasts[directory].Add(_context.Now, _context.Seams.Disk.FreeBytes(Path.GetFullPath(directory)));
        }
        catch (DiskException)
        {
            // A failed disk has a finding of its own.
            return null;
        }
    }

    /// <summary>Why segments stay on the disks although no call of the store fails.</summary>
    internal sealed record Cause(string State, string Detail, string? Topic, TimeSpan ReportedAfter);
}
