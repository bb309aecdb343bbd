using Barnabas.Client;
using Barnabas.Operations;

namespace Barnabas.WebConsole;

/// <summary>The health of the cluster, its nodes, and its recent throughput.</summary>
internal sealed class ClusterApi(ConsoleOptions options)
{
    public Route[] Routes =>
    [
        Route.Get("cluster", DescribeAsync),
        Route.Get("cluster/samples", SampleAsync),
        Route.Get("cluster/history", HistoryAsync),
        Route.Get("cluster/safe-to-stop", SafeToStopAsync),
        Route.Get("why", ExplainAsync),
    ];

    private static async Task<object?> DescribeAsync(ApiCall call)
    {
        ClusterView view = await call.Session.Cluster.ViewAsync(call.Cancellation);
        (ClusterStatus status, HealthReport health) = (view.Status, view.Health);
        IReadOnlyList<VoterStatus> voters = status.Quorum?.Voters ?? [];
        IEnumerable<NodeRow> controllers = voters.Where(voter => status.FindBroker(voter.Id) is null)
            .Select(static voter => new NodeRow(
                voter.Id, voter.Address, null, ["controller"], voter.IsSilent ? "down" : "up", 0, 0, null, []));
        List<NodeRow> brokers = [.. health.Brokers.Select(broker => NodeOf(broker, status))];
        return new Overview(
            status.ClusterId,
            status.Time.ToUnixTimeMilliseconds(),
            status.Controller,
            health.IsHealthy ? "ok" : Finding.NameOf(health.Severity),
            health.IsComplete,
            FindingsFor(call, health.Findings),
            [.. brokers.Concat(controllers).OrderBy(static node => node.Id)],
            status.Quorum is { } quorum ? QuorumOf(quorum, status.Time) : null,
            health.Partitions.Topics,
            health.Partitions.Total,
            health.Partitions.UnderReplicated,
            health.Partitions.BelowMinimum,
            health.Partitions.Offline,
            brokers.Exists(static node => node.Bytes is not null) ? brokers.Sum(static node => node.Bytes) : null,
            health.Partitions.Reassigning,
            view.Warnings,
            BackupOf(status, health));
    }

    /// <summary>The time is known only if every partition has a leader that reports one.</summary>
    private static BackupView? BackupOf(ClusterStatus status, HealthReport health)
    {
        long oldest = status.Brokers.Where(static broker => broker.State is BrokerState.Up or BrokerState.Unreachable)
            .Select(static broker => broker.BackupCompleteMs ?? 0).DefaultIfEmpty().Min();
        return status.Brokers.Any(static broker => broker.BackupCompleteMs is not null)
            ? new(oldest > 0 && health.Partitions.Offline == 0 ? oldest : null)
            : null;
    }

    private static List<Finding> FindingsFor(ApiCall call, IReadOnlyList<HealthFinding> findings) =>
        [.. call.Session.Client.Target.AddTo(findings).Select(Finding.Of)];

    private static NodeRow NodeOf(BrokerSummary broker, ClusterStatus status) => new(
        broker.Id,
        broker.Address,
        broker.Rack,
        status.Controller == broker.Id || status.Quorum?.Voters.Any(voter => voter.Id == broker.Id) == true
            ? ["broker", "controller"]
            : ["broker"],
        broker.State switch { BrokerState.Up => "up", BrokerState.Fenced => "fenced", _ => "down" },
        broker.Leaders,
        broker.Replicas,
        broker.Bytes,
        [
            .. status.FindBroker(broker.Id)!.Disks.Select(static disk => new DiskRow(
                disk.Path,
                disk.IsOnline ? null : disk.OfflineReason ?? "offline",
                disk.TotalBytes,
                disk.FreeBytes,
                disk.LogBytes,
                disk.Replicas)),
        ]);

    private static QuorumView QuorumOf(QuorumStatus quorum, DateTimeOffset time) => new(
        quorum.Leader,
        quorum.Epoch,
        Exact.Of(quorum.HighWatermark),
        [
            .. quorum.Voters.Select(voter => new VoterRow(
                voter.Id,
                voter.Id == quorum.Leader ? "leader" : "follower",
                Exact.Of(quorum.HighWatermark - voter.Lag),
                voter.Lag,
                time.ToUnixTimeMilliseconds() - voter.SilentMs)),
        ]);

    private async Task<object?> SampleAsync(ApiCall call)
    {
        UserSession session = call.Session;
        session.Sampler.Add(await session.Caches.GetAsync(
            "reading",
            async cancellation =>
            {
                ClusterView view = await session.Cluster.ViewAsync(cancellation);
                BrokerInfo[] brokers = [.. view.Responding.Values];
                TimeSpan?[] trips =
                    await Task.WhenAll(brokers.Select(broker => session.Calls.ProbeAsync(broker, cancellation)));
                return new Sampler.Reading(
                    view,
                    await session.Cluster.EndsAsync(cancellation),
                    brokers.Select(static broker => broker.Id).Zip(trips).ToDictionary(),
                    options.RequestTimes("Produce"),
                    options.RequestTimes("Fetch"));
            },
            call.Cancellation));
        return new SampleList(session.Sampler.After(call.Query.OptionalInt64("after") ?? 0));
    }

    private async Task<object?> HistoryAsync(ApiCall call)
    {
        // It covers all topics. A broker reports its start only to users who may describe the cluster.
        ClusterView view = await call.Session.Cluster.ViewAsync(call.Cancellation);
        return new SampleList(options is { History: { } history, NodeId: { } node }
            && view.Status.Brokers.Any(static broker => broker.Started is not null) ? history.Samples(node) : []);
    }

    private static async Task<object?> SafeToStopAsync(ApiCall call)
    {
        // Not from the cache: somebody acts on this answer.
        int node = call.Query.Int32("node");
        StopVerdict verdict = StopCheck.Check(
            await call.Session.Client.ReadStatusAsync(new() { ConfirmsVoters = true }, call.Cancellation), node);
        return new Verdict(verdict.IsSafe, FindingsFor(call, verdict.Findings));
    }

    private static async Task<object?> ExplainAsync(ApiCall call)
    {
        Diagnoser diagnoser = new(call.Session.Client);
        Diagnosis diagnosis = await (call.Query.OptionalText("group") is { } group
            ? diagnoser.GroupAsync(group, call.Cancellation)
            : call.Query.OptionalInt32("partition") is { } partition
                ? diagnoser.PartitionAsync(call.Query.Text("topic"), partition, call.Cancellation)
                : diagnoser.TopicAsync(call.Query.Text("topic"), call.Cancellation));
        return new Explanation(
            FindingsFor(call, diagnosis.Findings),
            diagnosis.Facts,
            [
                .. diagnosis.Events.Select(static candidate =>
                    new EventRow(candidate.Time.ToUnixTimeMilliseconds(), candidate.Subject, candidate.Describe()))
            ]);
    }

    internal sealed record Explanation(
        IReadOnlyList<Finding> Findings, IReadOnlyList<string> Facts, IReadOnlyList<EventRow> Events);

    internal sealed record EventRow(long Time, string Subject, string Text);

    /// <param name="Complete">False if the status covers only a part, such as what the user may see.</param>
    internal sealed record Overview(
        string ClusterId,
        long Time,
        int? Controller,
        string Status,
        bool Complete,
        IReadOnlyList<Finding> Findings,
        IReadOnlyList<NodeRow> Nodes,
        QuorumView? Quorum,
        int Topics,
        int Partitions,
        int UnderReplicated,
        int UnderMinIsr,
        int Offline,
        long? Bytes,
        int Reassignments,
        IReadOnlyList<string> Warnings,
        BackupView? Backup);

    internal sealed record BackupView(long? UpTo);

    internal sealed record NodeRow(
        int Id,
        string? Address,
        string? Rack,
        IReadOnlyList<string> Roles,
        string State,
        int Leaders,
        int Replicas,
        long? Bytes,
        IReadOnlyList<DiskRow> Disks);

    internal sealed record DiskRow(
        string Path, string? Error, long? TotalBytes, long? UsableBytes, long Bytes, int Replicas);

    internal sealed record QuorumView(int Leader, int Epoch, string HighWatermark, IReadOnlyList<VoterRow> Members);

    internal sealed record VoterRow(int Id, string Role, string LogEnd, long Lag, long? LastFetch);

    internal sealed record SampleList(IReadOnlyList<Sampler.Sample> Samples);

    internal sealed record Verdict(bool Safe, IReadOnlyList<Finding> Findings);
}
