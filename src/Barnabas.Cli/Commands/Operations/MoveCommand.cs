using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;
using Barnabas.Operations;

namespace Barnabas.Cli;

/// <summary><c>barnabas cluster drain</c> and <c>barnabas cluster balance</c>.</summary>
internal sealed partial class MoveCommand
{
    /// <summary>A plan is only as good as its status, so slow brokers get more time than in a health check.</summary>
    private static readonly StatusScope Scope = new() { Timeout = TimeSpan.FromSeconds(10) };

    private readonly ClusterOptions _cluster;

    // Null for a balance.
    private readonly Option<string[]>? _brokers;
    private readonly Option<bool> _execute = SharedOptions.Flag(
        "--execute", "Carry out the plan and wait for its end. Ctrl+C cancels; the same command resumes");
    private readonly Option<bool> _cancel = SharedOptions.Flag(
        "--cancel", "Cancel the running moves of any drain or balance, and remove their throttles");
    private readonly Option<string> _throttle = SharedOptions.Value<string>(
        "--throttle", "bytes/s", "How fast each broker sends and receives copies, such as 5000000, 80M or 1G");
    private readonly Option<string[]> _excluded = SharedOptions.Value<string[]>(
        "--exclude", "id,...", "Brokers that get no replicas and leaderships, such as those drained before");
    private readonly Option<int> _diskLimit =
        SharedOptions.Value<int>("--disk-limit", "percent", "No move fills a disk beyond this");
    private readonly Option<bool> _leadersOnly = SharedOptions.Flag("--leaders-only", "Move leaders, and copy nothing");
    private readonly Option<bool> _ignoreRacks = SharedOptions.Flag("--ignore-racks", "Take no notice of racks");
    private readonly Option<bool> _verbose = SharedOptions.Flag("--verbose", "List all moves, not only the first");
    private readonly Option<bool> _followLatency = SharedOptions.Flag(
        "--follow-latency", "Copy more slowly while the latency of producers is raised; implied without --throttle");
    private readonly Option<int?> _traffic =
        SharedOptions.Value<int?>("--traffic", "seconds", "Measure traffic for this long, and even it out too");
    private readonly Option<bool> _disks = SharedOptions.Flag("--disks", "Also even out the disks of each broker");

    private MoveCommand(ClusterOptions cluster, Option<string[]>? brokers)
    {
        (_cluster, _brokers) = (cluster, brokers);
        _throttle.DefaultValueFactory = static _ => $"{new MoveOptions().BytesPerSecond / 1_000_000}M";
        _diskLimit.DefaultValueFactory = static _ => new MoveOptions().DiskPercentMax;
    }

    public static Command Drain(ClusterOptions cluster) =>
        new MoveCommand(cluster, SharedOptions.Value<string[]>("--broker", "id,...", "The brokers; they may be down"))
            .Create("drain", "Move all replicas off brokers: print the plan, or carry it out");

    public static Command Balance(ClusterOptions cluster) => new MoveCommand(cluster, null)
        .Create("balance", "Even out the leaders and bytes of the brokers: print the plan, or carry it out");

    /// <summary>After Ctrl+C or SIGTERM these commands need more time than others, to remove their throttles.</summary>
    public static void AllowCleanup(ParseResult parsed)
    {
        if (parsed.CommandResult.Command.Name is "drain" or "balance" or "operate")
        {
            parsed.InvocationConfiguration.ProcessTerminationTimeout = MoveExecutor.CleanupTimeout * 2;
        }
    }

    /// <summary>Reads <c>5000000</c>, <c>80M</c>, <c>1.5GB/s</c> or <c>64MiB</c>.</summary>
    /// <exception cref="CommandFailure">It is none of these.</exception>
    internal static long ParseRate(string text)
    {
        Match match = Rate().Match(text);
        if (!match.Success)
        {
            throw new CommandFailure($"--throttle expects bytes per second, such as 5000000 or 80M, not '{text}'.");
        }

        int power = "KMG".IndexOf(match.Groups[2].Value.ToUpperInvariant().FirstOrDefault(), StringComparison.Ordinal);
        return (long)(double.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture)
            * Math.Pow(match.Groups[3].Success ? 1024 : 1000, power + 1) is var rate and < 1e15 ? rate : 1e15);
    }

    [GeneratedRegex(@"^([0-9]{1,18}(?:\.[0-9]{1,9})?) ?(?:([kKmMgG])(i)?)?(?:B(?:/s)?)?\z")]
    private static partial Regex Rate();

    private static int[] Ids(ParseResult parsed, Option<string[]> option) =>
    [
        .. (parsed.GetValue(option) ?? []).SelectMany(static list => list.Split(',')).Select(text =>
            int.TryParse(text, CultureInfo.InvariantCulture, out int id)
                ? id
                : throw new CommandFailure($"{option.Name} expects broker ids, such as 3 or 3,4, not '{text}'.")),
    ];

    private Option[] PlanOptions() =>
    [
        _throttle, _followLatency, _excluded, _diskLimit, _leadersOnly, _ignoreRacks, _verbose,
        .. _brokers is null ? (Option[])[_traffic, _disks] : [],
    ];

    private Command Create(string name, string description)
    {
        Command command = new(name, description);
        foreach (Option option in ((Option?[])[_brokers, _execute, _cancel, .. PlanOptions()]).OfType<Option>())
        {
            command.Options.Add(option);
        }

        command.Runs(RunAsync, _cluster.Output);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        await using ClusterClient client = _cluster.NewClient(parsed, messages);
        MovePrinter printer =
            new(Console.Out, _cluster.IsJson(parsed), !Console.IsOutputRedirected, TimeProvider.System)
            {
                Target = messages.Target,
            };
        MoveExecutor executor = new(client);
        if (parsed.GetValue(_cancel))
        {
            Array.ForEach([_execute, .. PlanOptions()], option => parsed.Refuse(option, _cancel));
            MoveCleanup cleanup = await executor.CancelAsync(cancellation).ConfigureAwait(false);
            printer.Cleanup(cleanup, messages);
            return cleanup.Problems.Count > 0 ? ReportText.Warnings : 0;
        }

        MoveOptions options = OptionsOf(parsed);
        int[] drained = _brokers is null ? []
            : Ids(parsed, _brokers) is [_, ..] ids ? ids
            : throw new CommandFailure("Name the broker to drain, as in: barnabas cluster drain --broker 3");
        if (_brokers is null && parsed.GetValue(_traffic) is { } seconds)
        {
            TrafficMeter traffic = await MeasureAsync(client, seconds, cancellation).ConfigureAwait(false);
            options = options with { Traffic = traffic };
        }

        ClusterStatus status = await client.ReadStatusAsync(Scope, cancellation).ConfigureAwait(false);
        MovePlan plan =
            _brokers is null ? BalancePlanner.Plan(status, options) : DrainPlanner.Plan(status, drained, options);
        printer.Plan(plan, parsed.GetValue(_verbose), parsed.GetValue(_execute));
        if (!parsed.GetValue(_execute))
        {
            return plan.Blocked.Count > 0 ? ReportText.Warnings : 0;
        }

        MoveProgress end;
        try
        {
            // Also without moves, to remove the throttles of a run that was killed shortly before its end.
            end = await executor.ExecuteAsync(plan, printer.Progress, cancellation).ConfigureAwait(false);
        }
        catch
        {
            printer.Cleanup(executor.Cleanup!, messages);
            messages.Warning("Stopped before the end. Finished moves stay; the same command does the rest.");
            throw;
        }

        MovePrinter.Warn(executor.Cleanup!, messages);

        // Topics that were created meanwhile can have replicas on the drained brokers.
        int left = _brokers is null ? 0 : (await client.ReadStatusAsync(Scope, cancellation).ConfigureAwait(false))
            .Partitions().Count(partition => options.LeadersOnly
                ? drained.Contains(partition.Leader ?? -1)
                : partition.Replicas.Any(replica => drained.Contains(replica.Broker)));
        printer.End(plan, end, left, options.LeadersOnly, status.UsesZooKeeper);
        return end.Failed.Count + executor.Cleanup!.Problems.Count + left > 0 ? ReportText.Warnings : 0;
    }

    private static async Task<TrafficMeter> MeasureAsync(
        ClusterClient client, int seconds, CancellationToken cancellation)
    {
        TimeSpan window = seconds is >= 1 and <= 3600
            ? TimeSpan.FromSeconds(seconds)
            : throw new CommandFailure($"--traffic expects 1 to 3600 seconds, not {seconds}.");
        StatusScope scope = Scope with { WithTraffic = true };
        TrafficMeter meter = new();
        meter.Add(await client.ReadStatusAsync(scope, cancellation).ConfigureAwait(false), window);
        await Task.Delay(window, cancellation).ConfigureAwait(false);
        meter.Add(await client.ReadStatusAsync(scope, cancellation).ConfigureAwait(false), window);
        return meter;
    }

    private MoveOptions OptionsOf(ParseResult parsed) => new()
    {
        BytesPerSecond = ParseRate(parsed.GetValue(_throttle)!),
        DiskPercentMax = parsed.GetValue(_diskLimit),
        Excluded = Ids(parsed, _excluded),
        IgnoresRacks = parsed.GetValue(_ignoreRacks),
        LeadersOnly = parsed.GetValue(_leadersOnly),
        FollowsLatency = parsed.GetValue(_followLatency) || parsed.GetResult(_throttle) is not { Implicit: false },
        BalancesDisks = _brokers is null && parsed.GetValue(_disks),
    };
}
