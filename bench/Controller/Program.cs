using System.Globalization;
using Barnabas.ControllerBench;

// The real controller core and metadata images of a large cluster, without network and disks.
// dotnet run -c Release --project bench/Controller [-- BROKERS PARTITIONS PARTITIONS_PER_TOPIC]
CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
int[] sizes = args.Length == 0 ? [100, 1_000_000, 10] : [.. args.Select(Number)];
if (sizes is not [>= 3 and int brokers, int partitions, > 0 and <= 1_000 and int perTopic]
    || partitions < 100L * perTopic)
{
    Console.Error.WriteLine("Arguments: BROKERS (3 or more) PARTITIONS (100 topics or more) PER_TOPIC (1 to 1000)");
    return 2;
}

// The first run compiles the code.
new Scenarios(brokers, topics: 100, perTopic).Run();
List<Cost> small = new Scenarios(brokers, partitions / perTopic / 100, perTopic).Run();
Scenarios large = new(brokers, partitions / perTopic, perTopic);
List<Cost> costs = large.Run();

Console.WriteLine($"{brokers} brokers, {partitions:N0} partitions with 3 replicas, {perTopic} in each topic. "
    + $"The image takes {large.ImageBytes / 1e6:N0} MB. Ratios are to a hundredth of the partitions.\n");
Console.WriteLine("| event | controller CPU, ms | ratio | each node's CPU, ms | ratio | records | KB to each node |");
Console.WriteLine("|---|---|---|---|---|---|---|");
foreach ((Cost cost, Cost basis) in costs.Zip(small))
{
    Console.WriteLine($"| {cost.Event} | {Cells(cost.ControllerMs, basis.ControllerMs)} "
        + $"| {Cells(cost.NodeMs, basis.NodeMs)} | {cost.Records:N0} | {cost.Bytes / 1e3:#,0.##} |");
}

return 0;

static int Number(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : 0;

static string Cells(double ms, double basis) =>
    ms == 0 || basis == 0 ? "|" : $"{ms.ToString(ms < 10 ? "0.000" : "N0", null)} | {ms / basis:0.0}";
