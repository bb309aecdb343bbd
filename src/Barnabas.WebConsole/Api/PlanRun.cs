using System.Diagnostics.CodeAnalysis;
using Barnabas.Client;
using Barnabas.Operations;

namespace Barnabas.WebConsole;

/// <summary>
/// The execution of a plan. It has connections of its own with the user's credentials, so it goes on after the session
/// has ended. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing.")]
internal sealed class PlanRun
{
    private const int ReasonsMax = 10;

    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;
    private volatile RunView _view;

    public PlanRun(UserSession session, string kind, MovePlan plan, Action<string, Exception> failed)
    {
        User = session.User;
        _view = new RunView(kind, "running", 0, plan.Moves.Count, 0, plan.Bytes, null);
        _running = RunAsync(session.Options, plan, failed);
    }

    public string? User { get; }

    public RunView View => _view;

    public bool IsRunning => _view.State == "running";

    /// <summary>One sentence for each reason.</summary>
    public static IEnumerable<string> Summarize(IEnumerable<BlockedMove> moves) =>
        moves.GroupBy(static move => move.Reason).Take(ReasonsMax).Select(static same =>
            $"{same.First().Topic}-{same.First().Partition}"
            + $"{(same.Count() > 1 ? $" and {same.Count() - 1} more" : "")}: {same.Key}");

    /// <summary>Cancels the running moves and removes the throttles.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _running;
    }

    private async Task RunAsync(AdminOptions options, MovePlan plan, Action<string, Exception> failed)
    {
        await using ClusterClient client = new(options);
        MoveExecutor executor = new(client);
        (string state, IEnumerable<string> problems) = ("cancelled", []);
        try
        {
            MoveProgress end = await executor.ExecuteAsync(plan, Report, _stopping.Token);
            Report(end);
            (state, problems) = (end.Failed.Count > 0 ? "failed" : "done", Summarize(end.Failed.Concat(plan.Blocked)));
        }
        catch (Exception failure) when (!_stopping.IsCancellationRequested)
        {
            ApiException? known = ApiException.From(failure);
            (state, problems) = ("failed", [known?.Message ?? "The console failed. Its log has the details."]);
            if (known is null)
            {
                failed("plans/execute", failure);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or KafkaException or OperationException)
        {
            // It was stopped.
        }

        _view = _view with { State = state, Message = Joined([.. problems, .. executor.Cleanup?.Problems ?? []]) };
    }

    private void Report(MoveProgress progress) => _view = _view with
    {
        MovesDone = progress.MovesDone,
        BytesCopied = progress.BytesDone,
        Bytes = progress.Bytes,
        Message = progress.WaitingFor ?? Joined([.. Summarize(progress.Stalled)]),
    };

    private static string? Joined(string[] sentences) => sentences is [] ? null : string.Join('\n', sentences);

    internal sealed record RunView(
        string Kind, string State, int MovesDone, int MoveCount, long BytesCopied, long Bytes, string? Message);
}
