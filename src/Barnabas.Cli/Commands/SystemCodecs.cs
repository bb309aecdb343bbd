using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Platform;

namespace Barnabas.Cli;

/// <summary>The C libraries of the codecs if they are linked or installed, and otherwise the managed ones.</summary>
internal static class SystemCodecs
{
    public static CompressionCodecs Create()
    {
        try
        {
            return HostSystem.IsPortable ? ManagedCodecs.Create() : NativeCodecs.Create();
        }
        catch (DllNotFoundException)
        {
            return ManagedCodecs.Create();
        }
    }
}
