using System.Collections.Concurrent;
using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.WebConsole;

/// <summary>
/// All groups of a cluster and their offsets, read with a few requests to each broker that answers. Thread-safe.
/// </summary>
internal sealed class GroupCatalog(ClusterReader cluster, BrokerCalls calls, Caches caches)
{
    public const string Share = "share";

    private const short HighestWithNames = 9;
    private const int GroupsPerRequest = 1000;
    private const int TimestampsMax = 5000;

    /// <summary>A topic can be recreated, and ACLs can change.</summary>
    private static readonly TimeSpan TimestampAgeMax = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<(TopicPartition, long), Stamp> _timestamps = new();

    public Task<Listing> ListAsync(CancellationToken cancellation) =>
        caches.GetAsync("groups", LoadAsync, cancellation);

    /// <summary>By group id; a group whose offsets could not be read is missing.</summary>
    public Task<Dictionary<string, List<GroupPosition>>> PositionsAsync(CancellationToken cancellation) =>
        caches.GetAsync("positions", LoadPositionsAsync, cancellation);

    /// <summary>The high watermarks of the partitions in which a group has an offset.</summary>
    public Task<ClusterReader.Offsets> EndsAsync(CancellationToken cancellation) => caches.GetAsync(
        "ends of groups",
        async ended => await cluster.SendAsync(
            OffsetQuestion.HighWatermark,
            (await PositionsAsync(ended)).Values
                .SelectMany(static own => own, static (_, position) => position.Partition),
            ended),
        cancellation);

    /// <summary>
    /// The age in seconds of the first record that a group has not consumed; null if it cannot be read quickly, or the
    /// user may not read the topic.
    /// </summary>
    public async Task<long?> AgeAsync(ClusterView view, GroupPosition position, CancellationToken cancellation)
    {
        (TopicPartition, long) key = (position.Partition, position.Offset);
        if (!(DateTimeOffset.UtcNow - _timestamps.GetValueOrDefault(key)?.Read < TimestampAgeMax)
            && view.LeaderOf(position.Partition) is { } leader)
        {
            await ReadTimestampAsync(leader, position, cancellation).IfQuickAsync();
        }

        return _timestamps.GetValueOrDefault(key)?.Timestamp is >= 0 and { } timestamp
            ? Math.Max(0, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() - timestamp) / 1000
            : null;
    }

    private async Task<Stamp> ReadTimestampAsync(
        BrokerInfo leader, GroupPosition position, CancellationToken cancellation)
    {
        // The first batch is sent whatever its size; this leaves room for one behind a transaction marker.
        PartitionScanner scanner = new(calls, isCommitted: false) { FetchBytes = 4096 };
        long? timestamp = null;
        long next = position.Offset;
        try
        {
            for (int fetches = 0; fetches < 2 && timestamp is null; fetches++)
            {
                next = await scanner.StepAsync(leader, position.Partition, next, long.MaxValue, Visit, cancellation);
            }
        }
        catch (KafkaException failure) when (!failure.IsRetriable)
        {
            // Remembered as unknown: otherwise each poll would add a denial to the broker's log.
        }

        if (_timestamps.Count >= TimestampsMax)
        {
            _timestamps.Clear();
        }

        return _timestamps[(position.Partition, position.Offset)] = new Stamp(timestamp, DateTimeOffset.UtcNow);

        bool Visit(in RecordBatch batch, in Record record)
        {
            timestamp = record.Timestamp;
            return false;
        }
    }

    private async Task<Listing> LoadAsync(CancellationToken cancellation)
    {
        ClusterView view = await cluster.ViewAsync(cancellation);
        BrokerInfo[] brokers = [.. view.Responding.Values];
        ListGroupsResponse?[] responses = await Task.WhenAll(brokers.Select(broker =>
            calls.TrySendAsync<ListGroupsResponse>(broker, new ListGroupsRequest(), cancellation)));
        List<Entry> groups = [];
        List<string> warnings = [.. view.WarningsOf("groups", "__consumer_offsets")];
        foreach ((BrokerInfo broker, ListGroupsResponse? response) in brokers.Zip(responses))
        {
            groups.AddRange((response?.Groups ?? []).Select(group =>
                new Entry(group.GroupId, TypeOf(group.GroupType), group.GroupState, broker)));
            if (response is not { ErrorCode: 0 })
            {
                warnings.Add($"The groups of broker {broker.Id} are missing: "
                    + $"{(response is null ? "it does not answer" : ErrorText.Of((ErrorCode)response.ErrorCode))}.");
            }
        }

        return new Listing(
            [.. groups.DistinctBy(static group => group.Id).OrderBy(static group => group.Id, StringComparer.Ordinal)],
            warnings);
    }

    public static string TypeOf(string? reported) => reported is null or "" ? "classic" : reported.ToLowerInvariant();

    private async Task<Dictionary<string, List<GroupPosition>>> LoadPositionsAsync(CancellationToken cancellation)
    {
        IEnumerable<Task<List<(string, List<GroupPosition>)>>> requests = (await ListAsync(cancellation)).Groups
            .GroupBy(static group => (group.Coordinator, IsShare: group.Type == Share))
            .SelectMany(static own => own.Select(static group => group.Id).Chunk(GroupsPerRequest), (own, ids) =>
                own.Key.IsShare
                    ? ShareOffsetsAsync(own.Key.Coordinator, ids, cancellation)
                    : CommittedOffsetsAsync(own.Key.Coordinator, ids, cancellation));
        return (await Task.WhenAll(requests)).SelectMany(static groups => groups).ToDictionary(StringComparer.Ordinal);
    }

    private async Task<List<(string, List<GroupPosition>)>> CommittedOffsetsAsync(
        BrokerInfo coordinator, string[] ids, CancellationToken cancellation)
    {
        OffsetFetchRequest request = new();
        Array.ForEach(ids, id => request.Groups.Add(new() { GroupId = id, Topics = null }));
        OffsetFetchResponse? response =
            await calls.TrySendAsync<OffsetFetchResponse>(coordinator, request, cancellation, HighestWithNames);
        return
        [
            .. (response?.Groups ?? []).Where(static group => group.ErrorCode == 0).Select(static group => (
                group.GroupId,
                group.Topics
                    .SelectMany(static topic => topic.Partitions
                        .Where(static partition => partition.CommittedOffset >= 0)
                        .Select(partition => new GroupPosition(
                            new(topic.Name, partition.PartitionIndex), partition.CommittedOffset)))
                    .ToList())),
        ];
    }

    private async Task<List<(string, List<GroupPosition>)>> ShareOffsetsAsync(
        BrokerInfo coordinator, string[] ids, CancellationToken cancellation)
    {
        DescribeShareGroupOffsetsRequest request = new();
        Array.ForEach(ids, id => request.Groups.Add(new() { GroupId = id, Topics = null }));
        DescribeShareGroupOffsetsResponse? response =
            await calls.TrySendAsync<DescribeShareGroupOffsetsResponse>(coordinator, request, cancellation);
        return
        [
            .. (response?.Groups ?? []).Where(static group => group.ErrorCode == 0).Select(static group => (
                group.GroupId,
                group.Topics.SelectMany(static topic => topic.Partitions
                    .Where(static partition => partition is { ErrorCode: 0, StartOffset: >= 0 })
                    .Select(partition => new GroupPosition(
                        new(topic.TopicName, partition.PartitionIndex), partition.StartOffset, partition.Lag)))
                    .ToList())),
        ];
    }

    internal sealed record Entry(string Id, string Type, string State, BrokerInfo Coordinator);

    /// <param name="Groups">By id.</param>
    internal sealed record Listing(IReadOnlyList<Entry> Groups, IReadOnlyList<string> Warnings);

    private sealed record Stamp(long? Timestamp, DateTimeOffset Read);
}
