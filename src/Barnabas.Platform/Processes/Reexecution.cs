using System.Runtime.InteropServices;

namespace Barnabas.Platform;

/// <summary>Starts this program again, for settings that the runtime reads only at its start. Linux only.</summary>
public static partial class Reexecution
{
    /// <summary>
    /// Keeps the process id, the arguments and the inherited files, and adds variables to the environment. Returns
    /// only if that fails.
    /// </summary>
    public static void Try(IEnumerable<string> assignments)
    {
        const string Arguments = "/proc/self/cmdline";
        const string Variables = "/proc/self/environ";
        if (HostSystem.IsPortable || Environment.ProcessPath is not { } program)
        {
            return;
        }

        try
        {
            _ = Execute(program, [.. Read(Arguments), null], [.. Read(Variables), .. assignments, null]);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // There is no /proc, or it is hidden from a program with capabilities.
        }
    }

    private static string[] Read(string path) => File.ReadAllText(path).Split('\0')[..^1];

    [LibraryImport("libc", EntryPoint = "execve", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, string?[] arguments, string?[] environment);
}
