using Barnabas.Client;
using Barnabas.Protocol;
using MeasuredLog = Barnabas.Protocol.DescribeClusterResponse.MeasuredLog;

namespace Barnabas.WebConsole;

/// <summary>
/// Collects the offsets that the leaders of a topic have skipped, and finds out whether compaction explains them.
/// Markers and aborted records have offsets too, so nothing else does. Not thread-safe.
/// </summary>
internal sealed class LogGaps(BrokerCalls calls, string topic, Func<int, BrokerInfo?> leaderOf)
{
    private const int WarningsMax = 10;
    private const int TimeoutMs = 2_000;

    private readonly SortedDictionary<int, MissingOffsets> _missing = [];

    /// <summary>Set by <see cref="ExplainAsync(CancellationToken)"/> if it has left out offsets as compacted.</summary>
    public string? Caveat { get; private set; }

    public void Add(int partition, OffsetRange range)
    {
        if (!_missing.TryGetValue(partition, out MissingOffsets? offsets))
        {
            _missing[partition] = offsets = new();
        }

        offsets.Add(range);
    }

    /// <summary>One sentence for each partition that lacks records, or may. It sends no request if none does.</summary>
    public async Task<List<string>> ExplainAsync(CancellationToken cancellation)
    {
        List<string>[] ofLeaders = await Task.WhenAll(_missing.Keys.GroupBy(leaderOf)
            .Select(led => ExplainAsync(led.Key, [.. led], cancellation)));
        List<string> all = [.. ofLeaders.SelectMany(static warnings => warnings)];

        // Each partition with missing offsets has one warning, unless they are put down to compaction.
        Caveat = all.Count == _missing.Count
            ? null
            : "Some offsets have no record, which is normal after compaction. Records that were lost with deleted "
                + "segment files would look the same, and a leader does not always know of such a loss.";
        return all.Count <= WarningsMax ? all : [.. all.Take(WarningsMax), $"{all.Count} partitions lack offsets."];
    }

    private async Task<List<string>> ExplainAsync(BrokerInfo? leader, int[] partitions, CancellationToken cancellation)
    {
        DescribeClusterRequest request = new()
        {
            LogTimeoutMs = TimeoutMs,
            MeasureLogs = [.. partitions.Select(number => new DescribeClusterRequest.LogRange
            {
                Topic = topic,
                Partition = number,
            })],
        };
        DescribeClusterResponse? response = leader is null
            ? null
            : await calls.TrySendAsync<DescribeClusterResponse>(leader, request, cancellation);

        // Apache Kafka knows of no gaps, so its configuration is all that can be found out.
        if (response is { LogCheck: (sbyte)LogCheckResult.Unsupported }
            && await IsCompactedAsync(leader!, cancellation))
        {
            return [];
        }

        ILookup<int, MeasuredLog> logs = (response?.MeasuredLogs ?? []).ToLookup(static log => log.Partition);
        return [.. partitions.Select(number => Explain(number, logs[number].FirstOrDefault())).OfType<string>()];
    }

    /// <param name="log">Null if the leader does not report what it has compacted.</param>
    private string? Explain(int partition, MeasuredLog? log)
    {
        MissingOffsets missing = _missing[partition];
        bool isReported = log is not null && missing.HasAnyBefore(Math.Min(log.GapEnd, log.CompactedTo));
        return (missing.Describe(log?.CompactedTo ?? 0), isReported) switch
        {
            (null, false) => null,
            (null, true) => $"The leader of partition {partition} reports that records before offset {log!.GapEnd} "
                + "are missing. The topic is or was compacted, so the offsets do not tell which.",
            ({ } offsets, _) => $"The leader of partition {partition} has nothing at {offsets}. "
                + (log is not null && missing.HasAnyBefore(log.GapEnd)
                    ? $"It reports that records before offset {log.GapEnd} are missing."
                    : "Unless the topic is or was compacted, records are missing; another replica may have them."),
        };
    }

    /// <summary>False also if the user may not ask.</summary>
    private async Task<bool> IsCompactedAsync(BrokerInfo broker, CancellationToken cancellation)
    {
        DescribeConfigsRequest.DescribeConfigsResource resource = new()
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = topic,
            ConfigurationKeys = ["cleanup.policy"],
        };
        DescribeConfigsResponse? response = await calls.TrySendAsync<DescribeConfigsResponse>(
            broker, new DescribeConfigsRequest { Resources = [resource] }, cancellation);
        return response?.Results is [{ Configs: [{ Value: { } policy }] }]
            && policy.Contains("compact", StringComparison.Ordinal);
    }
}
