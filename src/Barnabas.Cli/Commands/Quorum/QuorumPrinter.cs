using System.Text;
using System.Text.Json;
using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>Prints the quorum like <c>kafka-metadata-quorum</c>, or as JSON.</summary>
internal sealed class QuorumPrinter(TextWriter output, QuorumDescription quorum)
{
    private static readonly string[] Columns =
        ["NodeId", "DirectoryId", "LogEndOffset", "Lag", "LastFetchTimestamp", "LastCaughtUpTimestamp", "Status"];

    private readonly QuorumReplica _leader = quorum.Voters.FirstOrDefault(voter => voter.NodeId == quorum.LeaderId)
        ?? new QuorumReplica(quorum.LeaderId, default, quorum.HighWatermark, -1, -1);

    public static IEnumerable<string> Endpoints(IReadOnlyDictionary<string, BrokerAddress> listeners) =>
        listeners.Select(static listener => listener.Value.Host.Contains(':')
            ? $"{listener.Key}://[{listener.Value.Host}]:{listener.Value.Port}"
            : $"{listener.Key}://{listener.Value.Host}:{listener.Value.Port}");

    public void PrintStatus(string cluster)
    {
        QuorumReplica last = quorum.Voters.MinBy(static voter => voter.LogEndOffset.Value) ?? _leader;
        long lag = last == _leader ? 0
            : _leader.LastCaughtUpMs >= 0 && last.LastCaughtUpMs >= 0 ? _leader.LastCaughtUpMs - last.LastCaughtUpMs
            : -1;
        output.WriteLine($"ClusterId:              {cluster}");
        output.WriteLine($"LeaderId:               {quorum.LeaderId}");
        output.WriteLine($"LeaderEpoch:            {quorum.LeaderEpoch}");
        output.WriteLine($"HighWatermark:          {quorum.HighWatermark}");
        output.WriteLine($"MaxFollowerLag:         {LagOf(last)}");
        output.WriteLine($"MaxFollowerLagTimeMs:   {lag}");
        output.WriteLine($"CurrentVoters:          [{string.Join(", ", quorum.Voters.Select(Describe))}]");
        output.WriteLine($"CurrentObservers:       [{string.Join(", ", quorum.Observers.Select(Describe))}]");
    }

    /// <param name="nowMs">Times are printed as how long ago; null for timestamps.</param>
    public void PrintReplication(long? nowMs)
    {
        List<string[]> rows = [Columns];
        rows.AddRange(Replicas().Select(row => Row(row.Replica, row.Status, nowMs)));
        int[] widths = [.. Columns.Select((_, column) => rows.Max(row => row[column].Length))];
        foreach (string[] row in rows)
        {
            output.WriteLine(string.Concat(row.Select((cell, column) => cell.PadRight(widths[column]) + '\t')));
        }
    }

    /// <param name="cluster">Null if it was not requested.</param>
    public void PrintJson(string? cluster)
    {
        using MemoryStream stream = new();
        using (Utf8JsonWriter writer = new(stream))
        {
            writer.WriteStartObject();
            if (cluster is not null)
            {
                writer.WriteString("clusterId", cluster);
            }

            writer.WriteNumber("leaderId", quorum.LeaderId);
            writer.WriteNumber("leaderEpoch", quorum.LeaderEpoch);
            writer.WriteNumber("highWatermark", quorum.HighWatermark.Value);
            writer.WriteStartArray("replicas");
            foreach ((QuorumReplica replica, string status) in Replicas())
            {
                writer.WriteStartObject();
                writer.WriteNumber("nodeId", replica.NodeId);
                writer.WriteString("directoryId", replica.DirectoryId.ToString());
                writer.WriteString("status", status);
                writer.WriteNumber("logEndOffset", replica.LogEndOffset.Value);
                writer.WriteNumber("lag", LagOf(replica));
                writer.WriteNumber("lastFetchTimestamp", replica.LastFetchMs);
                writer.WriteNumber("lastCaughtUpTimestamp", replica.LastCaughtUpMs);
                writer.WriteEndObject();
            }

            writer.WriteEndArray();
            writer.WriteEndObject();
        }

        output.WriteLine(Encoding.UTF8.GetString(stream.ToArray()));
    }

    private static string Describe(QuorumReplica replica)
    {
        string directory = replica.DirectoryId.IsZero ? "" : $", \"directoryId\": \"{replica.DirectoryId}\"";
        string listed = string.Join(", ", Endpoints(replica.Listeners).Select(static endpoint => $"\"{endpoint}\""));
        string endpoints = listed.Length == 0 ? "" : $", \"endpoints\": [{listed}]";
        return $"{{\"id\": {replica.NodeId}{directory}{endpoints}}}";
    }

    private static string TimeOf(long timestampMs, long? nowMs) =>
        timestampMs >= 0 && nowMs is { } now ? $"{now - timestampMs} ms ago" : $"{timestampMs}";

    private long LagOf(QuorumReplica replica) => _leader.LogEndOffset.Value - replica.LogEndOffset.Value;

    private IEnumerable<(QuorumReplica Replica, string Status)> Replicas() =>
    [
        (_leader, "Leader"),
        .. quorum.Voters.Where(voter => voter.NodeId != quorum.LeaderId).Select(static voter => (voter, "Follower")),
        .. quorum.Observers.Select(static observer => (observer, "Observer")),
    ];

    private string[] Row(QuorumReplica replica, string status, long? nowMs) =>
    [
        $"{replica.NodeId}",
        $"{replica.DirectoryId}",
        $"{replica.LogEndOffset}",
        $"{LagOf(replica)}",
        TimeOf(replica.LastFetchMs, nowMs),
        TimeOf(replica.LastCaughtUpMs, nowMs),
        status,
    ];
}
