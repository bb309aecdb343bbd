using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Barnabas.Operations;
using static Barnabas.Operations.Wording;

namespace Barnabas.Cli;

/// <summary><c>barnabas cluster balancer</c>.</summary>
internal static class BalancerCommand
{
    private static readonly StatusScope Scope = new() { Topics = [], Timeout = TimeSpan.FromSeconds(10) };

    public static Command Create(ClusterOptions cluster)
    {
        Option<bool> pause = SharedOptions.Flag("--pause", "Cancel its running moves, and start no more");
        Option<bool> resume = SharedOptions.Flag("--resume", "End a pause");
        Command command = new("balancer", "Show what the continuous balancer does and why, or pause it")
        {
            pause, resume,
        };
        command.Runs(RunAsync, cluster.Output);
        return command;

        async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
        {
            bool? pauses = parsed.GetValue(pause) ? true : parsed.GetValue(resume) ? false : null;
            if (pauses == true)
            {
                parsed.Refuse(resume, pause);
            }

            await using ClusterClient client = cluster.NewClient(parsed, messages);
            ClusterStatus status = await client.ReadStatusAsync(Scope, cancellation).ConfigureAwait(false);
            BalancerReport report = await BalancerReport.ReadAsync(client, status, cancellation).ConfigureAwait(false);
            if (pauses is { } isPaused)
            {
                await BalancerReport.SetPausedAsync(client, isPaused, cancellation).ConfigureAwait(false);
                report = report with { IsPaused = isPaused };
            }

            if (cluster.IsJson(parsed))
            {
                Console.Out.WriteLine(
                    JsonText.Of(json => JsonSerializer.Serialize(json, report, BalancerJson.Default.BalancerReport)));
            }
            else if (pauses is null || report.State == BalancerState.Off)
            {
                Print(report, messages.Target, Console.Out);
            }
            else
            {
                Console.Out.WriteLine(
                    report.IsPaused ? "The balancer pauses, and cancels its running moves." : "The balancer resumes.");
            }

            return 0;
        }
    }

    private static void Print(BalancerReport report, CommandTarget target, TextWriter output)
    {
        string reason = report.Reason.Length > 0 ? $": {target.AddTo(report.Reason)}" : "";
        output.WriteEscapedLine(report.State == BalancerState.Off
            ? "The balancer is off. If barnabas.balancer.enable is true, see the log of the active controller."
            : $"The balancer is {Name(report.State)}{reason}.");
        if (report.Drained.Count > 0)
        {
            output.WriteLine(target.AddTo("Drained, and left out until barnabas cluster balance --execute: ")
                + $"{Nodes("broker", report.Drained)}.");
        }

        Table moves = new(
            ("TIME", 21), ("PARTITION", 10), ("MOVE", 8), ("FROM", 6), ("TO", 6), ("STATE", 10), ("REASON", 0));
        foreach ((DateTimeOffset time, PlannedMove move, MoveOutcome outcome, string? problem) in report.Moves)
        {
            (string from, string to) = move.Describe();
            moves.Add(
                time.ToString("u", CultureInfo.InvariantCulture),
                $"{move.Id}",
                Name(move.Kind),
                from,
                to,
                Name(outcome),
                problem is null ? move.Reason : $"{move.Reason} (cancelled: {problem})");
        }

        output.Write(report.Moves.Count > 0 ? $"\n{moves}" : "");
    }

    private static string Name(Enum value) => value.ToString().ToLowerInvariant();
}
