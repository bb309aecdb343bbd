using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// A time of the monotonic clock, in ticks of 100 ns from an arbitrary start. Used for deadlines, sessions and timers,
/// because the wall clock may jump.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct MonotonicTime(long Ticks) : IComparable<MonotonicTime>
{
    public static MonotonicTime Never => new(long.MaxValue);

    public static bool operator <(MonotonicTime left, MonotonicTime right) => left.Ticks < right.Ticks;

    public static bool operator >(MonotonicTime left, MonotonicTime right) => left.Ticks > right.Ticks;

    public static bool operator <=(MonotonicTime left, MonotonicTime right) => left.Ticks <= right.Ticks;

    public static bool operator >=(MonotonicTime left, MonotonicTime right) => left.Ticks >= right.Ticks;

    /// <summary>
    /// Saturates at <see cref="Never"/>, so that adding an infinite wait does not overflow into the past.
    /// </summary>
    public static MonotonicTime operator +(MonotonicTime time, TimeSpan wait) =>
        wait.Ticks > 0 && time.Ticks > long.MaxValue - wait.Ticks ? Never : new(time.Ticks + wait.Ticks);

    public static TimeSpan operator -(MonotonicTime left, MonotonicTime right) => new(left.Ticks - right.Ticks);

    public int CompareTo(MonotonicTime other) => Ticks.CompareTo(other.Ticks);
}
