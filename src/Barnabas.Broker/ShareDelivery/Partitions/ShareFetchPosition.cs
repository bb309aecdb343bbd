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

    /// <summary>None while nothing may be delivered.</summary>
    public Offset Next => Volatile.Read(ref _next) is var next and not Paused ? new Offset(next) : Offset.None;

    public bool IsBelow(Offset limit) => Volatile.Read(ref _next) < limit.Value;

    /// <summary>A read has found nothing in this range, so only records after it should wake a fetch.</summary>
    public void OnEmptyRead(long from, Offset limit) => _emptyRead = (from, limit.Value);

    public void MoveTo(long offset) =>
        Interlocked.Exchange(ref _next, _emptyRead is { } empty && empty.From == offset ? empty.Limit : offset);

    public void Pause() => Interlocked.Exchange(ref _next, Paused);
}
