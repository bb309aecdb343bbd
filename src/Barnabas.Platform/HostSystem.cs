using System.Runtime.InteropServices;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>Chooses between the system calls of Linux and the portable implementations.</summary>
public static class HostSystem
{
    /// <summary>
    /// False on 64-bit Linux with glibc, for which the system calls are declared, unless <c>BARNABAS_PORTABLE</c> is 1.
    /// </summary>
    public static bool IsPortable { get; } = !OperatingSystem.IsLinux()
        || !Environment.Is64BitProcess
        || RuntimeInformation.RuntimeIdentifier.Contains("musl", StringComparison.Ordinal)
        || RuntimeInformation.RuntimeIdentifier.StartsWith("alpine", StringComparison.Ordinal)
        || Environment.GetEnvironmentVariable("BARNABAS_PORTABLE") == "1";

    public static IDisk CreateDisk() => IsPortable ? CreatePortableDisk() : new LinuxDisk();

    internal static IDisk CreatePortableDisk() =>
        OperatingSystem.IsWindows() ? new ReopeningDisk(new PortableDisk()) : new PortableDisk();
}
