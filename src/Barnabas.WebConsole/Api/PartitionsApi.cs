using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Operations;

namespace Barnabas.WebConsole;

/// <summary>Partitions with their replicas. Offsets are read afresh, but only for the page.</summary>
internal static class PartitionsApi
{
    private static readonly string[] States = ["ok", "under-replicated", "under-min-isr", "offline"];

    public static Route[] Routes => [Route.Get("partitions", ListAsync), Route.Change("partitions/elect", ElectAsync)];

    public static void ThrowIfFailed(IEnumerable<PartitionResult> results) => results
        .Select(static result => new AdminResult($"{result.Partition}", result.Error, result.Message)).ThrowIfFailed();

    private static async Task<object?> ListAsync(ApiCall call)
    {
        ListQuery list = new(call.Query);
        (int? broker, bool onlyProblems) = (call.Query.OptionalInt32("broker"), call.Query.Flag("problems"));
        ClusterView view = await call.Session.Cluster.ViewAsync(call.Cancellation);
        IEnumerable<TopicStatus> topics = call.Query.OptionalText("topic") is { } name
            ? [view.Topic(name)]
            : view.Topics(hidesInternal: call.Query.Flag("hideInternal"));
        Page<PartitionStatus> page = list.Page(
            topics.Where(topic => list.Matches(topic.Name))
                .SelectMany(static topic => topic.Partitions)
                .Where(partition => (broker is not { } id || partition.FindReplica(id) is not null)
                    && (!onlyProblems || StateOf(partition) > 0)),
            view.Warnings,
            ("topic", ListQuery.ByText<PartitionStatus>(static partition => partition.Topic)),
            ("partition", ListQuery.ByNumber<PartitionStatus>(static partition => partition.Partition)),
            ("leader", ListQuery.ByNumber<PartitionStatus>(static partition => partition.Leader)),
            ("state", ListQuery.ByNumber<PartitionStatus>(static partition => StateOf(partition))),
            ("bytes", ListQuery.ByNumber<PartitionStatus>(static partition => partition.FullBytes)));
        return !list.IsCsv ? await WithOffsetsAsync(call, view, page) : await Download.CsvAsync(
            call, "partitions", page, "topic,partition,leader,state,bytes,replicas,in sync", static partition =>
            [
                partition.Topic, partition.Partition, partition.Leader, States[StateOf(partition)], partition.FullBytes,
                string.Join(' ', partition.Replicas.Select(static replica => replica.Broker)),
                string.Join(' ', partition.Replicas
                    .Where(static replica => replica.IsInSync)
                    .Select(static replica => replica.Broker)),
            ]);
    }

    private static async Task<object> WithOffsetsAsync(ApiCall call, ClusterView view, Page<PartitionStatus> page)
    {
        // Each broker is asked by itself, so that one that hangs leaves only its own numbers out.
        Dictionary<int, Task<BrokerOffsets?>> requested = view.Responding.Values
            .ToDictionary(static broker => broker.Id, broker => SendAsync(call, broker, page.Items).IfQuickAsync());
        await Task.WhenAll(requested.Values);
        return page.Select(partition => new PartitionRow(
            partition.Topic,
            partition.Partition,
            partition.Leader,
            States[StateOf(partition)],
            Find(partition.Leader, partition, static offsets => offsets.Starts),
            Find(partition.Leader, partition, static offsets => offsets.HighWatermarks),
            partition.FullBytes,
            [
                .. partition.Replicas.Select(replica => new ReplicaRow(
                    replica.Broker,
                    replica.IsInSync,
                    view.Responding.ContainsKey(replica.Broker),
                    Find(replica.Broker, partition, static offsets => offsets.LogEnds),
                    replica.Bytes)),
            ]));

        string? Find(
            int? broker, PartitionStatus partition, Func<BrokerOffsets, Dictionary<TopicPartition, long>> kind) =>
            requested.GetValueOrDefault(broker ?? -1)?.Result is { } offsets
            && kind(offsets).TryGetValue(partition.Id, out long offset) ? Exact.Of(offset) : null;
    }

    private static async Task<BrokerOffsets> SendAsync(
        ApiCall call, BrokerInfo broker, IReadOnlyList<PartitionStatus> all)
    {
        // In this order, no log end is below the high watermark of the same broker.
        var starts = Send(OffsetQuestion.Start, partition => partition.Leader == broker.Id);
        var marks = Send(OffsetQuestion.HighWatermark, partition => partition.Leader == broker.Id);
        var ends = Send(OffsetQuestion.LogEnd, partition => partition.FindReplica(broker.Id) is not null);
        return new BrokerOffsets(await starts, await marks, await ends);

        Task<Dictionary<TopicPartition, long>> Send(OffsetQuestion query, Func<PartitionStatus, bool> isWanted) =>
            query.SendAsync(
                call.Session.Calls,
                all.Where(isWanted).Select(static partition => partition.Id),
                _ => broker,
                call.Cancellation);
    }

    private static int StateOf(PartitionStatus partition) =>
        partition.Leader is null ? 3 : partition.IsBelowMinimum ? 2 : partition.IsUnderReplicated ? 1 : 0;

    private static async Task ElectAsync(ApiCall call)
    {
        (string? topic, int? index) = (call.Body.OptionalText("topic"), call.Body.OptionalInt32("partition"));
        List<TopicPartition>? partitions = topic is null ? null
            : index is { } only ? [new(topic, only)]
            : [.. (await call.Session.Cluster.ViewAsync(call.Cancellation)).Topic(topic)
                .Partitions.Select(static partition => partition.Id)];
        call.Changes(topic ?? "all topics");
        ThrowIfFailed((await call.Admin.ElectLeadersAsync(ElectionType.Preferred, partitions, call.Cancellation))
            .Where(static result => result.Error != ErrorCode.ElectionNotNeeded));
    }

    internal sealed record PartitionRow(
        string Topic,
        int Partition,
        int? Leader,
        string State,
        string? LogStart,
        string? HighWatermark,
        long? Bytes,
        IReadOnlyList<ReplicaRow> Replicas);

    internal sealed record ReplicaRow(int Broker, bool InSync, bool Online, string? LogEnd, long? Bytes);

    private sealed record BrokerOffsets(
        Dictionary<TopicPartition, long> Starts,
        Dictionary<TopicPartition, long> HighWatermarks,
        Dictionary<TopicPartition, long> LogEnds);
}
