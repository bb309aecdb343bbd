using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Xunit.Abstractions;

namespace Barnabas.Simulation.Tests;

/// <summary>Seeds that each commit tries for the first time, for all test projects with simulations.</summary>
internal static class CommitSeeds
{
    /// <summary><c>BARNABAS_SIMULATION_FIRST</c>, or else derived from the commit.</summary>
    public static long First { get; } = Environment.GetEnvironmentVariable("BARNABAS_SIMULATION_FIRST") is [_, ..] given
        ? long.Parse(given, CultureInfo.InvariantCulture)
        : FirstOf(Commit());

    /// <summary>A multiple of a million, so that the seeds of two commits do not overlap.</summary>
    public static long FirstOf(string commit) =>
        BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(commit))) * 1_000_000L;

    /// <summary>The pinned seeds, followed by new ones, which are printed.</summary>
    public static IEnumerable<ulong> After(IEnumerable<int> pinned, int count, ITestOutputHelper output)
    {
        output.WriteLine($"seeds {First} to {First + count - 1}");
        return pinned.Select(static seed => (ulong)seed)
            .Concat(Enumerable.Range(0, count).Select(static number => (ulong)(First + number)));
    }

    /// <summary>Empty outside a git checkout.</summary>
    private static string Commit()
    {
        if (Environment.GetEnvironmentVariable("BARNABAS_SIMULATION_COMMIT") is { Length: > 0 } commit)
        {
            return commit;
        }

        try
        {
            using Process git = Process.Start(new ProcessStartInfo("git", ["rev-parse", "HEAD"])
            {
                WorkingDirectory = AppContext.BaseDirectory,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            return git.StandardOutput.ReadToEnd().Trim();
        }
        catch (Win32Exception)
        {
            return "";
        }
    }
}
