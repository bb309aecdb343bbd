using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Xunit.Abstractions;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Runs simulations with many seeds, on all processors. <c>BARNABAS_SIMULATION_SEEDS</c> is their number (by default as
/// many as fit into the usual time), and <c>BARNABAS_SIMULATION_FIRST</c> the first one, for example to repeat a failed
/// seed.
/// </summary>
internal static class SeedRunner
{
    private const int SeedsUsually = 150;

    /// <summary>The first seed.</summary>
    public static long First { get; } = Setting("BARNABAS_SIMULATION_FIRST") ?? 0;

    /// <summary>The requested number of seeds; null for the default.</summary>
    public static int? Count { get; } = (int?)Setting("BARNABAS_SIMULATION_SEEDS");

    /// <summary>Fails if a run has findings, and shows how to repeat it.</summary>
    public static TResult[] Run<TResult>(
        Func<ulong, TResult> run, TimeSpan usualTime, Func<TResult[], string> summarize, ITestOutputHelper output)
        where TResult : ISimulationResult
    {
        long began = Stopwatch.GetTimestamp();
        ConcurrentBag<TResult> completed = [];
        Parallel.For(First, First + (Count ?? SeedsUsually), (seed, loop) =>
        {
            completed.Add(run((ulong)seed));
            if (Count is null && Stopwatch.GetElapsedTime(began) > usualTime)
            {
                loop.Break();
            }
        });
        TResult[] results = [.. completed.OrderBy(static result => result.Seed)];
        TResult[] failed = [.. results.Where(static result => result.Findings.Count > 0)];
        foreach (TResult result in results.Length <= 10 ? results : failed)
        {
            output.WriteLine(result.ToString());
        }

        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{results.Length} runs in {seconds:F1} s: {summarize(results)}"));
        Assert.True(
            failed.Length == 0,
            $"{failed.Length} of {results.Length} runs failed; repeat with BARNABAS_SIMULATION_SEEDS=1 and "
            + $"BARNABAS_SIMULATION_FIRST={string.Join(" or ", failed.Take(10).Select(static result => result.Seed))}\n"
            + string.Join('\n', failed.Take(3).Select(static result => result.ToString())));
        return results;
    }

    private static long? Setting(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } text
        ? long.Parse(text, CultureInfo.InvariantCulture)
        : null;
}
