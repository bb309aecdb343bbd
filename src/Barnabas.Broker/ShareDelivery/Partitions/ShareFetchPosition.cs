using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Where the next fetch of a share partition can find records. Changed under its lock, and read without it by appends
/// and waiting fetches.
/// </summary>
internal sealed class ShareFetchPosition
{
    /// <summary>Above every read limit, so that one atomic read answers <see cref="IsBelow"/>.</summary>
    private const long Paused = long.MaxValue;

    private long _next = Paused;
    private (long From, long Limit)? _emptyRead;
    private long _progress;
    private long _awaited;

    /// <summary>Counts the notifications of the partition.</summary>
    public long Progress => Volatile.Read(ref _progress);

    /// <summary>None while nothing may be delivered.</summary>
    public Offset Next => Volatile.Read(ref _next) is var next and not Paused ? new Offset(next) : Offset.None;

    public bool IsBelow(Offset limit) =>
        Volatile.Read(ref _next) < limit.Value && Progress >= Volatile.Read(ref _awaited);

    public void OnProgress() => Interlocked.Increment(ref _progress);

    /// <summary>The records are being loaded from remote storage, which ends with a notification.</summary>
    public void AwaitProgress(long before) => Interlocked.Exchange(ref _awaited, before + 1);

    /// <summary>A read has found nothing in this range, so only records after it should wake a fetch.</summary>
    public void OnEmptyRead(long from, Offset limit) => _emptyRead = (from, limit.Value);

    public void MoveTo(long offset) =>
        Interlocked.Exchange(ref _next, _emptyRead is { } empty && empty.From == offset ? empty.Limit : offset);

    public void Pause() => Interlocked.Exchange(ref _next, Paused);
}
