using System.Runtime.InteropServices;

namespace Barnabas.Platform;

/// <summary>The first version of <c>struct sched_attr</c>.</summary>
[StructLayout(LayoutKind.Explicit, Size = 48)]
internal struct SchedulingAttributes
{
    [FieldOffset(4)]
    public uint Policy;

    /// <summary>For the normal policy, the time slice in nanoseconds.</summary>
    [FieldOffset(24)]
    public ulong Runtime;
}
