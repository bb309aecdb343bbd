using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Barnabas.Operations;
using static Barnabas.Operations.Wording;

namespace Barnabas.Cli;

/// <summary>
/// Prints a plan and its progress. In JSON, each line is an object with one of the members <c>plan</c>,
/// <c>progress</c>, <c>cleanup</c> and <c>result</c>.
/// </summary>
/// <param name="isTerminal">Progress is a bar that is redrawn, not a line every few seconds.</param>
internal sealed class MovePrinter(TextWriter output, bool isJson, bool isTerminal, TimeProvider time)
{
    private const int MoveRowsMax = 20;
    private const int BarWidth = 20;
    private const string ClearLine = "\r\e[K";

    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(5);

    private readonly long _start = time.GetTimestamp();
    private HashSet<string> _obstacles = [];
    private long? _printedAt;
    private bool _hasBar;

    public CommandTarget Target { get; init; } = CommandTarget.None;

    public static void Warn(MoveCleanup cleanup, Messages messages)
    {
        foreach (string problem in cleanup.Problems)
        {
            messages.Warning($"{problem} When that is fixed, run: barnabas cluster balance --cancel");
        }
    }

    public void Plan(MovePlan plan, bool isVerbose, bool isExecuted)
    {
        if (isJson)
        {
            WriteJson("plan", plan, OperationsJson.Default.MovePlan);
            return;
        }

        if (plan.Moves.Count > 0)
        {
            WriteMoves(plan, isVerbose);
        }
        else if (plan.Blocked.Count == 0)
        {
            output.WriteLine(plan.Drained.Count == 0
                ? "Nothing to move: the brokers are as even as their partitions allow."
                : $"Nothing to move off {Nodes("broker", plan.Drained)}.");
        }

        foreach (string line in ReportText.ByReason(plan.Blocked).Select(static line => $"Cannot move {line}")
            .Concat(plan.Notes))
        {
            output.WriteEscapedLine(Target.AddTo(line));
        }

        if (plan.Moves.Count > 0 && !isExecuted)
        {
            output.WriteLine("Nothing was changed. To carry out the plan, add --execute.");
        }
    }

    public void Progress(MoveProgress progress)
    {
        HashSet<string> obstacles =
        [
            .. progress.Stalled.Select(static move => move.Reason).Append(progress.WaitingFor).OfType<string>(),
        ];
        bool hasNews = !obstacles.IsSubsetOf(_obstacles);
        _obstacles = obstacles;
        bool isDue = hasNews || _printedAt is not { } before || time.GetElapsedTime(before) >= LineInterval
            || progress.MovesDone + progress.Failed.Count == progress.Moves;
        if (progress.Moves == 0 || !(isDue || (isTerminal && !isJson)))
        {
            return;
        }

        _printedAt = time.GetTimestamp();
        if (isJson)
        {
            WriteJson("progress", progress, OperationsJson.Default.MoveProgress);
            return;
        }

        output.Write(_hasBar ? ClearLine : "");
        foreach (string line in !hasNews ? [] : ReportText.ByReason(progress.Stalled)
            .Select(static line => $"Stalled: {line}")
            .Concat(progress.WaitingFor is { } reason ? [$"Waiting: {reason}"] : []))
        {
            output.WriteEscapedLine(Target.AddTo(line));
        }

        _hasBar = isTerminal;
        output.Write(isTerminal ? Describe(progress, hasBar: true) : $"{Describe(progress, hasBar: false)}\n");
    }

    public void Cleanup(MoveCleanup cleanup, Messages messages)
    {
        EndBar();
        if (isJson)
        {
            WriteJson("cleanup", cleanup, OperationsJson.Default.MoveCleanup);
        }
        else if (cleanup.Cancelled + cleanup.Topics + cleanup.Brokers > 0)
        {
            output.WriteLine($"Cancelled {Count(cleanup.Cancelled, "move")}, and removed the throttles of "
                + $"{Count(cleanup.Topics, "topic")} and {Count(cleanup.Brokers, "broker")}.");
        }
        else if (cleanup.Problems.Count == 0)
        {
            output.WriteLine("No moves or throttles of a drain or balance are left.");
        }

        Warn(cleanup, messages);
    }

    /// <param name="left">The partitions that are still on drained brokers, or led by them.</param>
    public void End(MovePlan plan, MoveProgress end, int left, bool isLeadersOnly, bool usesZooKeeper)
    {
        EndBar();
        if (isJson)
        {
            output.WriteLine(JsonText.Of(json =>
            {
                json.WriteStartObject();
                json.WriteStartObject("result");
                json.WriteNumber("movesDone", end.MovesDone);
                json.WriteNumber("movesFailed", end.Failed.Count);
                json.WriteNumber("bytesDone", end.BytesDone);
                json.WriteNumber("partitionsLeft", left);
                json.WriteEndObject();
                json.WriteEndObject();
            }));
            return;
        }

        foreach (string line in ReportText.ByReason(end.Failed))
        {
            output.WriteEscapedLine($"Not moved: {Target.AddTo(line)}");
        }

        if (end.Moves > 0)
        {
            output.WriteLine($"Finished {end.MovesDone:N0} of {Count(end.Moves, "move")}, {Bytes(end.BytesDone)}, in "
                + $"{Duration(time.GetElapsedTime(_start))}.");
        }

        string brokers = Nodes("broker", plan.Drained);
        if (left > 0)
        {
            output.WriteLine($"Not drained: {Count(left, "partition")} left on {brokers}.");
        }
        else if (plan.Drained.Count > 0 && !isLeadersOnly)
        {
            output.WriteLine($"No replicas are left on {brokers}." + (usesZooKeeper
                ? ""
                : Target.AddTo(
                    $" After stopping a broker for good, run: barnabas cluster unregister --id {plan.Drained[0]}")));
        }
    }

    private static string Describe(MoveProgress progress, bool hasBar)
    {
        double done = progress.Bytes > 0
            ? (double)progress.BytesDone / progress.Bytes
            : (double)(progress.MovesDone + progress.Failed.Count) / progress.Moves;
        int filled = (int)(Math.Clamp(done, 0, 1) * BarWidth);
        return (hasBar ? $"[{new string('#', filled).PadRight(BarWidth, '.')}] " : "")
            + $"{(int)(100 * done)}% {progress.MovesDone}/{progress.Moves} moves"
            + (progress.Bytes > 0 ? $", {Bytes(progress.BytesDone)}" : "")
            + (progress is { RemainingSeconds: > 0 and < int.MaxValue and long seconds }
                ? $", {Bytes(progress.BytesPerSecond)}/s, {Duration(TimeSpan.FromSeconds(seconds))} left"
                : "");
    }

    private void WriteMoves(MovePlan plan, bool isVerbose)
    {
        Table moves = new(("PARTITION", 10), ("MOVE", 8), ("FROM", 6), ("TO", 6), ("COPIES", 8), ("REASON", 0));
        foreach (PlannedMove move in isVerbose ? plan.Moves : plan.Moves.Take(MoveRowsMax))
        {
            moves.Add(
                $"{move.Id}",
                move.Kind.ToString().ToLowerInvariant(),
                move.Describe().From,
                move.Describe().To,
                move.Kind == MoveKind.Leader ? "-" : Bytes(move.Bytes),
                move.Reason);
        }

        output.Write(moves);
        if (!isVerbose && plan.Moves.Count > MoveRowsMax)
        {
            output.WriteLine($"{Count(plan.Moves.Count - MoveRowsMax, "more move")}; --verbose lists all.");
        }

        Table loads = new(("BROKER", 7), ("LEADERS", 12), ("REPLICAS", 12), ("SIZE", 0));
        foreach (BrokerLoad load in plan.Brokers)
        {
            loads.Add(
                $"{load.Broker}",
                $"{load.Leaders} -> {load.LeadersAfter}",
                $"{load.Replicas} -> {load.ReplicasAfter}",
                $"{Bytes(load.Bytes)} -> {Bytes(load.BytesAfter)}");
        }

        int leaders = plan.Moves.Count(static move => move.Kind == MoveKind.Leader);
        output.Write($"\n{loads}\n");
        output.WriteLine(
            $"{Count(leaders, "leader move")} and {Count(plan.Moves.Count - leaders, "replica move")}: "
            + $"{Bytes(plan.Bytes)} to copy, about {Duration(TimeSpan.FromSeconds(plan.EstimatedSeconds))} at "
            + $"{Bytes(plan.BytesPerSecond)}/s for each broker.");
    }

    private void EndBar()
    {
        if (_hasBar)
        {
            output.WriteLine();
            _hasBar = false;
        }
    }

    private void WriteJson<T>(string member, T value, JsonTypeInfo<T> type) => output.WriteLine(JsonText.Of(json =>
    {
        json.WriteStartObject();
        json.WritePropertyName(member);
        JsonSerializer.Serialize(json, value, type);
        json.WriteEndObject();
    }));
}
