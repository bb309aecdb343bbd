using System.Diagnostics;

namespace Barnabas.Security.Tests;

/// <summary>Runs a test with a fixed number of seeds, and with more for <c>BARNABAS_FUZZ_SECONDS</c>.</summary>
internal static class FuzzSeeds
{
    /// <returns>The number of seeds.</returns>
    public static int Run(int count, Action<Random> test)
    {
        _ = int.TryParse(Environment.GetEnvironmentVariable("BARNABAS_FUZZ_SECONDS"), out int seconds);
        Stopwatch watch = Stopwatch.StartNew();
        int seed = 0;
        for (; seed < count || watch.Elapsed.TotalSeconds < seconds; seed++)
        {
            try
            {
                test(new Random(seed));
            }
            catch (Exception failure)
            {
                Assert.Fail($"seed {seed}: {failure}");
            }
        }

        return seed;
    }
}
