using Barnabas.Kernel;
using Barnabas.Operations;

namespace Barnabas.WebConsole;

/// <summary>The recent state of the whole cluster, as one user may see it. Thread-safe.</summary>
internal sealed class ClusterReader(ClusterClient client, BrokerCalls calls, Caches caches)
{
    public Task<ClusterView> ViewAsync(CancellationToken cancellation) => caches.GetAsync(
        "status", async ended => new ClusterView(await client.ReadStatusAsync(null, ended)), cancellation);

    public Task<Offsets> StartsAsync(CancellationToken cancellation) =>
        OffsetsAsync("starts", OffsetQuestion.Start, cancellation);

    public Task<Offsets> EndsAsync(CancellationToken cancellation) =>
        OffsetsAsync("ends", OffsetQuestion.HighWatermark, cancellation);

    private Task<Offsets> OffsetsAsync(string name, OffsetQuestion question, CancellationToken cancellation) =>
        caches.GetAsync(
            name,
            async ended =>
            {
                ClusterView view = await ViewAsync(ended);
                IEnumerable<TopicPartition> all = view.Status.Partitions().Select(static partition => partition.Id);
                DateTimeOffset asked = DateTimeOffset.UtcNow;
                return new Offsets(asked, await question.AskAsync(calls, all, view.LeaderOf, ended));
            },
            cancellation);

    /// <summary>An offset of each partition whose leader has answered.</summary>
    internal sealed record Offsets(DateTimeOffset Time, Dictionary<TopicPartition, long> Values)
    {
        public long? Of(TopicPartition partition) => Values.TryGetValue(partition, out long offset) ? offset : null;
    }
}
