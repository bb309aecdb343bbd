using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Compacts one log after another on its own blocking mailbox, in steps. Between two steps it can be stopped, or pause
/// to respect <c>log.cleaner.io.max.bytes.per.second</c>.
/// </summary>
internal sealed class CleanerThread : WorkItem
{
    private static readonly TimeSpan ConfigCheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly LogCleaner _cleaner;
    private readonly int _number;
    private readonly IMailbox _mailbox;
    private readonly Pause _pause;
    private readonly Lock _step = new();
    private LogCleanerOptions? _options;
    private CompactionMemory? _memory;
    private DirtyLog? _dirty;
    private LogCompaction? _compaction;
    private IEnumerator<long>? _steps;
    private MonotonicTime _began;
    private bool _isStopped;

    public CleanerThread(LogCleaner cleaner, int number, IMailbox mailbox)
    {
        _cleaner = cleaner;
        _number = number;
        _mailbox = mailbox;
        _pause = new Pause(this);
    }

    public CompactionReport? LastReport { get; private set; }

    public void Start() => _mailbox.Post(this);

    public void Stop()
    {
        lock (_step)
        {
            _isStopped = true;
            End();
        }
    }

    public override void Run()
    {
        lock (_step)
        {
            if (_isStopped)
            {
                return;
            }

            TimeSpan pause = Step();
            if (pause > TimeSpan.Zero)
            {
                _mailbox.Arm(_pause, pause);
            }
            else
            {
                _mailbox.Post(this);
            }
        }
    }

    /// <summary>Returns the pause before the next step.</summary>
    private TimeSpan Step()
    {
        LogCleanerOptions options = _cleaner.Options;
        if (_cleaner.Services.IsRetentionPaused)
        {
            End();
            return options.Backoff;
        }

        if (_cleaner.Services.AwaitsConfigs())
        {
            // The change is usually that of another topic, so the work so far is kept.
            return ConfigCheckInterval;
        }

        if (_compaction is { IsOutdated: true })
        {
            End();
        }

        _dirty ??= _number < options.Threads ? _cleaner.Take() : null;
        if (_dirty is null)
        {
            // The next log may become dirty only in hours.
            _memory?.Map.Release();
            return options.Backoff;
        }

        try
        {
            _steps ??= Begin(_dirty, options);
            if (_steps.MoveNext())
            {
                return _cleaner.Throttle.Take(_steps.Current, options.BytesPerSecondMax, _cleaner.Time.Monotonic);
            }

            Finish();
            End();
            return TimeSpan.Zero;
        }
        catch (DiskException failure)
        {
            OnFailure(failure);
        }
        catch (LogDamagedException damage)
        {
            OnDamage(damage);
        }
        catch (OutOfMemoryException)
        {
            // Tried again after the pause.
        }
        catch (Exception unexpected) when (unexpected is not ProcessEndException)
        {
            // The other logs must still be compacted.
            _cleaner.OnUncleanable(_dirty.Log, unexpected.ToString());
        }

        End();
        return options.Backoff;
    }

    private IEnumerator<long> Begin(DirtyLog dirty, LogCleanerOptions options)
    {
        if (_memory is null || _options != options)
        {
            int threads = Math.Max(1, options.Threads);
            _options = options;
            _memory = new CompactionMemory(
                options.DedupeBufferSize / threads,
                options.LoadFactor,
                options.IoBufferSize / threads / 2,
                _cleaner.Services.Entropy);
        }

        _began = _cleaner.Time.Monotonic;
        dirty.Directory.BeginCompaction(dirty.Log);
        _compaction = new LogCompaction(dirty, _memory, _cleaner.Services, _cleaner.Time.UnixMilliseconds);
        return _compaction.Run().GetEnumerator();
    }

    private void Finish()
    {
        if (!_compaction!.IsComplete)
        {
            return;
        }

        _dirty!.Directory.EndCompaction(_dirty.Log, _compaction.CleanedTo);
        LastReport = new CompactionReport
        {
            Partition = _dirty.Log.Partition,
            From = _dirty.Dirtiness.FirstDirty,
            To = _compaction.CleanedTo,
            Duration = _cleaner.Time.Monotonic - _began,
            BytesRead = _compaction.BytesRead,
            BytesWritten = _compaction.BytesWritten,
            RecordsRead = _compaction.RecordsRead,
            RecordsKept = _compaction.RecordsKept,
            RecordsHeld = _compaction.RecordsHeld,
            RecordsWithoutKey = _compaction.RecordsWithoutKey,
            MapUtilization = _memory!.Map.Utilization,
        };
        _cleaner.OnCompacted(LastReport);
    }

    /// <summary>Releases the current compaction, finished or not.</summary>
    private void End()
    {
        _steps?.Dispose();
        _steps = null;
        _compaction = null;
        if (_dirty is { } dirty)
        {
            _dirty = null;
            _cleaner.GiveBack(dirty.Log);
            if (!_isStopped)
            {
                // Retention has left the log alone meanwhile.
                dirty.Log.DeleteOldSegments(_cleaner.Time.UnixMilliseconds);
            }
        }
    }

    private void OnFailure(DiskException failure)
    {
        PartitionLog log = _dirty!.Log;
        bool isGone = failure.Error == DiskError.NotFound && _compaction is { HasLogChanged: true };
        if (log.OfflineReason is not null || isGone)
        {
            return;
        }

        if (DeletedSegments.Notice(log.Contents.Segments.All, log.Health, failure) is not null)
        {
            _cleaner.OnUncleanable(log, $"{failure.Path} was deleted");
        }
        else
        {
            log.OnFailure(failure);
        }
    }

    private void OnDamage(LogDamagedException damage)
    {
        PartitionLog log = _dirty!.Log;
        if (log.OfflineReason is null && _compaction is not { HasLogChanged: true })
        {
            _cleaner.OnUncleanable(log, damage.Message);
        }
    }

    private sealed class Pause(CleanerThread thread) : TimerItem
    {
        public override void Fire() => thread.Run();
    }
}
