using System.Runtime.InteropServices;

namespace Barnabas.Platform;

/// <summary>
/// Asks the scheduler for short time slices. Since Linux 6.12 such a thread runs as soon as it wakes, instead of after
/// the slice of a busy process, and gets no larger share of the processor. Older kernels ignore the request.
/// </summary>
internal static unsafe class TimeSlice
{
    private const uint NormalPolicy = 0;
    private const ulong ShortNanoseconds = 300_000;

    /// <summary>For the calling thread. Its nice value stays, and so does a policy that the operator chose.</summary>
    public static void Shorten()
    {
        (nint get, nint set) = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => (315, 314),
            Architecture.Arm64 => (275, 274),
            _ => (0, 0),
        };
        SchedulingAttributes attributes = default;
        if (get != 0
            && Libc.Scheduling(get, 0, &attributes, (uint)sizeof(SchedulingAttributes), 0) == 0
            && attributes.Policy == NormalPolicy)
        {
            attributes.Runtime = ShortNanoseconds;
            _ = Libc.Scheduling(set, 0, &attributes, 0, 0);
        }
    }
}
