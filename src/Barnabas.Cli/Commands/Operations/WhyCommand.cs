using System.CommandLine;
using System.Globalization;
using Barnabas.Operations;

namespace Barnabas.Cli;

/// <summary><c>barnabas why</c>.</summary>
internal static class WhyCommand
{
    private const int EventRowsMax = 10;

    private const string GroupBlindSpots =
        "This check goes by committed offsets and by what brokers report. It cannot see what members do with their\n"
        + "records, or a fault that no member has run into yet.";

    public static Command Create()
    {
        ClusterOptions cluster = new();
        Option<string?> topic = SharedOptions.Value<string?>(
            "--topic", "name", "A topic that is offline, under-replicated or slow, or blocks read_committed consumers");
        Option<int?> partition = SharedOptions.Value<int?>("--partition", "number", "One partition of it, in detail");
        Option<string?> group = SharedOptions.Value<string?>(
            "--group", "id", "A group of any kind that rebalances, lags or is stuck; with lag it is watched for 6 s");
        Option<bool> verbose = SharedOptions.Flag("--verbose", "Show all findings and events");
        StatusTimeout timeout = new();
        Command command = new(
            "why", "Explain the state of a topic, partition or group. Exit code 2 means warnings, 3 critical findings")
        {
            topic, partition, group, verbose, timeout.Option,
        };
        cluster.AddTo(command);
        command.Runs(
            async (parsed, messages, cancellation) =>
            {
                await using ClusterClient client = cluster.NewClient(parsed, messages, timeout.Read(parsed));
                Diagnoser diagnoser = new(client) { Timeout = timeout.Read(parsed) };
                Diagnosis diagnosis = await (
                    (parsed.GetValue(topic), parsed.GetValue(partition), parsed.GetValue(group)) switch
                    {
                        ({ } name, null, null) => diagnoser.TopicAsync(name, cancellation),
                        ({ } name, { } number, null) => diagnoser.PartitionAsync(name, number, cancellation),
                        (null, null, { } id) => GroupAsync(diagnoser, id, cancellation),
                        _ => throw new CommandFailure(
                            "Give either --topic, with or without --partition, or --group. For the whole cluster, run: "
                            + "barnabas cluster health"),
                    }).ConfigureAwait(false);
                diagnosis = diagnosis with { Findings = messages.Target.AddTo(diagnosis.Findings) };
                if (cluster.IsJson(parsed))
                {
                    Console.Out.WriteJson(diagnosis, OperationsJson.Default.Diagnosis);
                }
                else
                {
                    string blindSpots = parsed.GetValue(group) is null ? HealthCommand.BlindSpots : GroupBlindSpots;
                    Print(diagnosis, blindSpots, Console.Out, parsed.GetValue(verbose));
                }

                return ReportText.ExitCodeOf(diagnosis.Findings);
            },
            cluster.Output);
        return command;
    }

    private static Task<Diagnosis> GroupAsync(Diagnoser diagnoser, string id, CancellationToken cancellation)
    {
        NameLimit.Require("--group", id);
        return diagnoser.GroupAsync(id, cancellation);
    }

    private static void Print(Diagnosis diagnosis, string blindSpots, TextWriter output, bool isVerbose)
    {
        string verdict = ReportText.ExitCodeOf(diagnosis.Findings) != 0 ? "Something is"
            : diagnosis.Findings.Any(static finding => finding.IsInferred || finding.Code == "not-checked")
                ? "Something may be"
            : "Nothing is";
        output.WriteEscapedLine($"{verdict} wrong with {diagnosis.Subject}.");
        foreach (string fact in diagnosis.Facts)
        {
            output.WriteEscapedLine($"  {fact}");
        }

        output.WriteFindings(diagnosis.Findings, isVerbose);
        if (ReportText.ExitCodeOf(diagnosis.Findings) == 0)
        {
            output.WriteLine($"\n{blindSpots}");
        }

        if (diagnosis.Events.Count == 0)
        {
            return;
        }

        bool isCut = !isVerbose && diagnosis.Events.Count > EventRowsMax;
        output.WriteLine(isCut ? "\nThe most recent events (--verbose shows more):" : "\nRecent events:");
        foreach (NodeEvent happened in isCut ? diagnosis.Events.TakeLast(EventRowsMax) : diagnosis.Events)
        {
            string time = happened.Time.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
            bool isOwn = happened.Subject.Length == 0
                || diagnosis.Subject.EndsWith($" {happened.Subject}", StringComparison.Ordinal);
            output.WriteEscapedLine($"  {time} {happened.Describe()}{(isOwn ? "" : $" ({happened.Subject})")}");
        }

        output.WriteLine("Times and reasons are as a broker saw them when it learned of the change.");
    }
}
