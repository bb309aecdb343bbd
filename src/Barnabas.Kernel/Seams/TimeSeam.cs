using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// Time comes from <see cref="TimeProvider"/>: <c>TimeProvider.System</c>, or virtual time in simulations. These
/// members convert it to the two units used here.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TimeSeam
{
    extension(TimeProvider time)
    {
        /// <summary>Now on the monotonic clock.</summary>
        public MonotonicTime Monotonic
        {
            get
            {
                long stamp = time.GetTimestamp();
                long frequency = time.TimestampFrequency;
                // Linux counts nanoseconds, the simulator ticks: neither needs a 128-bit multiplication.
                return new MonotonicTime(frequency switch
                {
                    TimeSpan.TicksPerSecond => stamp,
                    1_000_000_000 => stamp / 100,
                    _ => (long)((Int128)stamp * TimeSpan.TicksPerSecond / frequency),
                });
            }
        }

        /// <summary>The wall clock in Kafka's unit: milliseconds since 1970-01-01 UTC. For timestamps only.</summary>
        public long UnixMilliseconds => time.GetUtcNow().ToUnixTimeMilliseconds();
    }
}
