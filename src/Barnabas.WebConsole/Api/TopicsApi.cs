using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Operations;

namespace Barnabas.WebConsole;

/// <summary>Topics with their sizes and groups, and changes to them.</summary>
internal static class TopicsApi
{
    private const int GroupsMax = 200;

    /// <summary>The controller answers before the brokers know of a change; the next page should show it.</summary>
    private static readonly TimeSpan SpreadMax = TimeSpan.FromSeconds(3);

    public static Route[] Routes =>
    [
        Route.Get("topics", ListAsync),
        Route.Get("topic", DescribeAsync),
        Route.Change("topics/create", CreateAsync),
        Route.Change("topics/add-partitions", AddPartitionsAsync),
        Route.Change("topics/delete", DeleteAsync),
        Route.Change("topics/empty", EmptyAsync),
    ];

    private static async Task<object?> ListAsync(ApiCall call)
    {
        ListQuery list = new(call.Query);
        bool withInternal = call.Query.Flag("internal");
        ClusterView view = await call.Session.Cluster.ViewAsync(call.Cancellation);
        Page<TopicRow> page = list.Page(
            view.Topics(hidesInternal: call.Query.Flag("hideInternal"))
                .Where(topic => (withInternal || !topic.IsInternal) && list.Matches(topic.Name))
                .Select(TopicRow.Of),
            view.Warnings,
            ("name", ListQuery.ByText<TopicRow>(static row => row.Name)),
            ("partitions", ListQuery.ByNumber<TopicRow>(static row => row.Partitions)),
            ("replicationFactor", ListQuery.ByNumber<TopicRow>(static row => row.ReplicationFactor)),
            ("underReplicated", ListQuery.ByNumber<TopicRow>(static row => row.UnderReplicated)),
            ("bytes", ListQuery.ByNumber<TopicRow>(static row => row.Bytes)));
        return !list.IsCsv ? page.Select(await DetailsAsync(call, page.Items)) : await Download.CsvAsync(
            call,
            "topics",
            page,
            "name,partitions,replication factor,under-replicated,offline,bytes",
            static row =>
                [row.Name, row.Partitions, row.ReplicationFactor, row.UnderReplicated, row.Offline, row.Bytes]);
    }

    /// <summary>Returns a function that adds the number of records and the groups to one of the rows.</summary>
    private static async Task<Func<TopicRow, TopicRow>> DetailsAsync(ApiCall call, IReadOnlyList<TopicRow> rows)
    {
        IEnumerable<TopicPartition> shown = rows.SelectMany(static row => row.PartitionIds());
        var starting = call.Session.Cluster.SendAsync(OffsetQuestion.Start, shown, call.Cancellation).IfQuickAsync();
        var ending =
            call.Session.Cluster.SendAsync(OffsetQuestion.HighWatermark, shown, call.Cancellation).IfQuickAsync();
        var positions = await call.Session.Groups.PositionsAsync(call.Cancellation).IfQuickAsync();
        (ClusterReader.Offsets? starts, ClusterReader.Offsets? ends) = (await starting, await ending);
        Dictionary<string, SortedSet<string>> groups =
            rows.ToDictionary(static row => row.Name, static _ => new SortedSet<string>(StringComparer.Ordinal));
        foreach ((string group, List<GroupPosition> own) in positions ?? [])
        {
            own.ForEach(position => groups.GetValueOrDefault(position.Partition.Topic)?.Add(group));
        }

        return row => row with
        {
            Records = GroupPosition.Sum(row.PartitionIds().Select(partition =>
                ends?.Of(partition) - starts?.Of(partition) is { } count ? Math.Max(0, count) : (long?)null)),
            Groups = positions is null ? null : [.. groups[row.Name].Take(GroupRows.NamesMax)],
            GroupCount = positions is null ? null : groups[row.Name].Count,
        };
    }

    private static async Task<object?> DescribeAsync(ApiCall call)
    {
        string name = call.Query.Text("name");
        TopicInfo info = (await call.Session.Calls.DescribeAsync(name, call.Cancellation)).Topics[name];
        ClusterView view = await call.Session.Cluster.ViewAsync(call.Cancellation);
        if (!view.Status.Topics.Any(topic => topic.Name == name))
        {
            // It is newer than the cached status.
            call.Session.Caches.Clear();
            view = await call.Session.Cluster.ViewAsync(call.Cancellation);
        }

        TopicRow row = TopicRow.Of(view.Topic(name));
        Task<Func<TopicRow, TopicRow>> details = DetailsAsync(call, [row]);
        GroupRows groups = await GroupRows.ReadAsync(call, needsLag: false, name);
        List<GroupCatalog.Entry> readers = [.. groups.Listing.Groups.Where(group => groups.PositionsOf(group).Any())];
        GroupRows.GroupRow[] rows = await groups.DetailedAsync([.. readers.Take(GroupsMax)]);
        string[] cut = readers.Count > GroupsMax ? [$"These are the first {GroupsMax} of {readers.Count} groups."] : [];
        return new TopicView((await details)(row), info.Id.ToString(), rows, [.. groups.Warnings, .. cut]);
    }

    private static async Task CreateAsync(ApiCall call)
    {
        NewTopic topic = new(call.Changes(call.Body.Text("name")))
        {
            Partitions = call.Body.OptionalInt32("partitions", 1),
            ReplicationFactor = (short?)call.Body.OptionalInt32("replicationFactor", 1, short.MaxValue),
            Configs = call.Body.Texts("configs").Where(static config => config.Value is not null)
                .ToDictionary(static config => config.Key, static config => Units.Convert(config.Key, config.Value)!),
        };
        await call.Admin.CreateTopicsAsync([topic], cancellation: call.Cancellation).ThrowIfFailedAsync();
        await AwaitPartitionsAsync(call, topic.Name, static count => count > 0);
    }

    private static async Task AddPartitionsAsync(ApiCall call)
    {
        (string name, int total) = (call.Changes(call.Body.Text("name")), call.Body.Int32("count"));
        await call.Admin.CreatePartitionsAsync(name, total, cancellation: call.Cancellation).ThrowIfFailedAsync();
        await AwaitPartitionsAsync(call, name, count => count >= total);
    }

    private static async Task DeleteAsync(ApiCall call)
    {
        string name = call.Destroys(call.Body.Text("name"));
        await call.Admin.DeleteTopicsAsync([name], call.Cancellation).ThrowIfFailedAsync();
        await AwaitPartitionsAsync(call, name, static count => count == 0);
    }

    private static async Task EmptyAsync(ApiCall call)
    {
        string name = call.Destroys(call.Body.Text("name"));
        TopicInfo topic = (await call.Session.Calls.DescribeAsync(name, call.Cancellation)).Topics[name];
        // -1 stands for the high watermark.
        Dictionary<TopicPartition, Offset> all = topic.Partitions
            .ToDictionary(partition => new TopicPartition(name, partition.Index), static _ => new Offset(-1));
        IReadOnlyList<DeletedRecords> results = await call.Admin.DeleteRecordsAsync(all, call.Cancellation);
        if (results.All(static result => result.Error == ErrorCode.PolicyViolation))
        {
            throw new ApiException(
                ApiError.Invalid,
                $"Nothing was deleted: {name} has cleanup.policy=compact, and brokers delete records only if that "
                    + "policy includes delete. Set it to compact,delete, empty the topic, and set it back.",
                ErrorCode.PolicyViolation);
        }

        try
        {
            PartitionsApi.ThrowIfFailed(
                results.Select(static result => new PartitionResult(result.Partition, result.Error)));
        }
        catch (KafkaException failure) when (results.Any(static result => result.Error == ErrorCode.None))
        {
            throw new KafkaException(failure.ErrorCode, $"{failure.Message}. The other partitions were emptied.");
        }
    }

    private static async Task AwaitPartitionsAsync(ApiCall call, string topic, Func<int, bool> isExpected)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(call.Cancellation);
        limit.CancelAfter(SpreadMax);
        try
        {
            while (!isExpected((await call.Session.Client.ReadStatusAsync(new() { Topics = [topic] }, limit.Token))
                .Partitions().Count()))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), limit.Token);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or KafkaException)
        {
            // The change itself has succeeded.
        }
    }

    /// <param name="GroupWarnings">Why the groups may be incomplete.</param>
    internal sealed record TopicView(
        TopicRow Topic, string Id, IReadOnlyList<GroupRows.GroupRow> Groups, IReadOnlyList<string> GroupWarnings);

    internal sealed record TopicRow(
        string Name, bool Internal, int Partitions, int ReplicationFactor, int UnderReplicated, int Offline,
        long? Bytes)
    {
        public long? RemoteBytes { get; init; }

        public long? Records { get; init; }

        public IReadOnlyList<string>? Groups { get; init; }

        public int? GroupCount { get; init; }

        public IEnumerable<TopicPartition> PartitionIds() =>
            Enumerable.Range(0, Partitions).Select(index => new TopicPartition(Name, index));

        public static TopicRow Of(TopicStatus topic)
        {
            long? bytes = null;
            foreach (ReplicaStatus replica in topic.Partitions.SelectMany(static partition => partition.Replicas))
            {
                bytes = replica.Bytes is { } size ? bytes.GetValueOrDefault() + size : bytes;
            }

            return new TopicRow(
                topic.Name,
                topic.IsInternal,
                topic.Partitions.Count,
                topic.Partitions[0].Replicas.Count(static replica => !replica.IsAdding),
                topic.Partitions.Count(static partition => partition.IsUnderReplicated),
                topic.Partitions.Count(static partition => partition.Leader is null),
                bytes)
            {
                RemoteBytes = topic.RemoteBytes,
            };
        }
    }
}
