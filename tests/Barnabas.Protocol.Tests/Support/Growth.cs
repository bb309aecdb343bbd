using System.Runtime.InteropServices;

namespace Barnabas.Protocol.Tests;

/// <summary>Tells work whose time grows with its size from work whose time grows with the square of it.</summary>
internal static class Growth
{
    private const int Factor = 16;

    // Sixteen times the size takes sixteen times as long, or 256 times.
    private const int RatioMax = 80;

    /// <param name="prepare">Makes the work of a size; only the work itself is measured, by the CPU time
    /// of the calling thread, so that other tests and processes do not count.</param>
    public static void AssertLinear(int size, Func<int, Action> prepare)
    {
        TimeSpan small = TimeSpan.MaxValue;
        TimeSpan large = TimeSpan.MaxValue;
        // The shortest times count, because compilation and garbage collection add to some.
        for (int attempt = 0; attempt < 5; attempt++)
        {
            for (int repetition = 0; repetition < 5; repetition++)
            {
                small = Shorter(small, prepare(size));
            }

            large = Shorter(large, prepare(size * Factor));
            if (large < small * RatioMax)
            {
                return;
            }
        }

        Assert.Fail($"{size} took {small}, {size * Factor} took {large}.");
    }

    private static TimeSpan Shorter(TimeSpan known, Action work)
    {
        TimeSpan began = ThreadTime();
        work();
        TimeSpan took = ThreadTime() - began;
        return took < known ? took : known;
    }

    private static TimeSpan ThreadTime()
    {
        const int ClockThreadCpuTimeId = 3;
        long[] secondsAndNanoseconds = new long[2];
        Assert.Equal(0, ClockGetTime(ClockThreadCpuTimeId, secondsAndNanoseconds));
        return TimeSpan.FromSeconds(secondsAndNanoseconds[0]) + TimeSpan.FromTicks(secondsAndNanoseconds[1] / 100);
    }

    [DllImport("libc", EntryPoint = "clock_gettime")]
    private static extern int ClockGetTime(int clock, [Out] long[] time);
}
