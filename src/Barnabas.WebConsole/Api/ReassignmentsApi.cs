using Barnabas.Kernel;
using Barnabas.Operations;

namespace Barnabas.WebConsole;

/// <summary>The reassignments that are running, whoever has started them.</summary>
internal sealed class ReassignmentsApi(PlansApi plans)
{
    public Route[] Routes =>
    [
        Route.Get("reassignments", ListAsync),
        Route.Change("reassignments/start", StartAsync),
        Route.Change("reassignments/cancel", CancelAsync),
    ];

    private static async Task<object?> ListAsync(ApiCall call)
    {
        ListQuery list = new(call.Query);
        ClusterView view = await call.Session.Cluster.ViewAsync(call.Cancellation);
        IEnumerable<string> unknown = view.Status.KnowsReassignments
            ? []
            : ["Reassignments cannot be listed. That takes an active controller, and Describe on the cluster."];
        return list.Page(
                ReassignmentProgress.Of(view.Status).Where(progress => list.Matches(progress.Topic)),
                [.. view.Warnings, .. unknown],
                ("topic", ListQuery.ByText<ReassignmentProgress>(static progress => progress.Topic)))
            .Select(progress => new ReassignmentRow(
                progress.Topic,
                progress.Partition,
                [
                    .. view.Topic(progress.Topic).Partitions[progress.Partition].Replicas
                        .Select(static replica => replica.Broker)
                ],
                progress.Adding,
                progress.Removing,
                progress.IsSizeKnown ? progress.Bytes : null,
                progress.BytesDone));
    }

    private static Task StartAsync(ApiCall call)
    {
        TopicPartition partition = new(call.Body.Text("topic"), call.Body.Int32("partition"));
        List<int> replicas = call.Body.Int32s("replicas");
        call.Changes($"{partition} to {string.Join(',', replicas)}");
        return AlterAsync(call, [partition], replicas);
    }

    private async Task CancelAsync(ApiCall call)
    {
        (string? topic, int? index) = (call.Body.OptionalText("topic"), call.Body.OptionalInt32("partition"));
        call.Changes(topic ?? "all topics");
        if (topic is null)
        {
            await plans.CancelAsync(call);
        }

        await AlterAsync(
            call,
            (await call.Admin.ListPartitionReassignmentsAsync(null, call.Cancellation))
                .Select(static reassignment => reassignment.Partition)
                .Where(partition => (topic ?? partition.Topic) == partition.Topic
                    && (index ?? partition.Partition) == partition.Partition),
            null);
    }

    private static async Task AlterAsync(
        ApiCall call, IEnumerable<TopicPartition> partitions, IReadOnlyList<int>? replicas) =>
        PartitionsApi.ThrowIfFailed((await call.Admin.AlterPartitionReassignmentsAsync(
                partitions.ToDictionary(static partition => partition, _ => replicas), call.Cancellation))
            .Where(static result => result.Error != ErrorCode.NoReassignmentInProgress));

    internal sealed record ReassignmentRow(
        string Topic,
        int Partition,
        IReadOnlyList<int> Replicas,
        IReadOnlyList<int> Adding,
        IReadOnlyList<int> Removing,
        long? BytesTotal,
        long BytesCopied);
}
