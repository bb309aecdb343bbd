using System.Diagnostics;
using System.Globalization;
using Barnabas.Simulation.Tests;
using Xunit.Abstractions;

namespace Barnabas.Client.Simulation.Tests;

/// <summary>
/// The client in a simulated world. <c>BARNABAS_CLIENT_HOURS</c> and <c>BARNABAS_SIMULATION_FIRST</c> choose the length
/// in virtual hours and the seed of the second test. An hour takes ten to twenty seconds.
/// </summary>
[Collection(nameof(ClientMachine))]
public sealed class ClientSimulationTests(ITestOutputHelper output)
{
    [Fact]
    public void A_records_fate_is_what_the_client_said_through_hours_of_faults() => Run(seed: 1, hours: 2);

    [Fact]
    public void The_same_holds_for_another_seed()
    {
        output.WriteLine($"seed {CommitSeeds.First}");
        Run((ulong)CommitSeeds.First, Setting("BARNABAS_CLIENT_HOURS", 0.5));
    }

    private void Run(ulong seed, double hours)
    {
        TimeSpan length = TimeSpan.FromHours(hours);
        ClientResult result = null!;
        long began = Stopwatch.GetTimestamp();
        // Not a thread of the pool: that belongs to the client.
        Thread world = new(() => result = new ClientStory(seed).Run(length));
        world.Start();
        world.Join();
        output.WriteLine($"{result}\nin {Stopwatch.GetElapsedTime(began).TotalSeconds:F0} s");
        Assert.True(result.Findings.Count == 0, result.ToString());
        Assert.True(result.VirtualTime >= length);
    }

    private static double Setting(string name, double usual) =>
        double.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out double set)
            ? set
            : usual;
}
