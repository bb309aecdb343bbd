using System.Globalization;
using Barnabas.Platform;

namespace Barnabas.Host;

/// <summary>
/// Sizes the youngest generation of the heap. A collection stops all threads, so with a fixed size more processors
/// would mean more pauses.
/// </summary>
public static class YoungGeneration
{
    private const long BytesPerProcessor = 2L << 20;
    private const long BytesMax = 128L << 20;

    /// <summary>For less, the built-in 2 MiB stay, and the start is quicker.</summary>
    private const long BytesMin = 16L << 20;

    private static readonly string[] Variables = ["DOTNET_GCgen0size", "DOTNET_GCGen0MaxBudget"];

    /// <summary>On a large machine this starts the program again, so it must not have done anything yet.</summary>
    public static void FitToMachine()
    {
        if (Assignments(MemoryBudget.OfProcess(), Environment.GetEnvironmentVariable) is { Length: > 0 } assignments)
        {
            Reexecution.Try(assignments);
        }
    }

    /// <summary>Empty if the size is right, or was set by the operator or before this start.</summary>
    internal static string[] Assignments(MemoryBudget budget, Func<string, string?> environment)
    {
        long bytes = Math.Min(Math.Min(budget.Processors * BytesPerProcessor, BytesMax), budget.Bytes / 32);
        return bytes < BytesMin || Array.Exists(Variables, name => environment(name) is not null)
            ? []
            : Array.ConvertAll(Variables, name => string.Create(CultureInfo.InvariantCulture, $"{name}={bytes:x}"));
    }
}
