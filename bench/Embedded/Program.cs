using System.Diagnostics;
using Barnabas.Client.Testing;

// Prints how long embedded clusters take until they are ready: the first of the process, and those after it.
const int Starts = 40;

Console.WriteLine("| nodes | first start, ms | median, ms | slowest, ms | dispose, median ms |\n|---|---|---|---|---|");
foreach (int nodes in (int[])[1, 3])
{
    List<double> starts = [];
    List<double> stops = [];
    for (int i = 0; i <= Starts; i++)
    {
        long began = Stopwatch.GetTimestamp();
        EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new EmbeddedClusterOptions { Nodes = nodes });
        starts.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        await cluster.DisposeAsync();
        stops.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds - starts[^1]);
    }

    double[] warm = [.. starts.Skip(1).Order()];
    double stop = stops.Order().ElementAt(Starts / 2);
    Console.WriteLine($"| {nodes} | {starts[0]:F0} | {warm[Starts / 2]:F0} | {warm[^1]:F0} | {stop:F0} |");
}
