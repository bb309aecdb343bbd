using Barnabas.Kernel;
using Barnabas.Operations;

namespace Barnabas.WebConsole;

/// <summary>The recent state of the whole cluster, as one user may see it. Thread-safe.</summary>
internal sealed class ClusterReader(ClusterClient client, BrokerCalls calls, Caches caches)
{
    public Task<ClusterView> ViewAsync(CancellationToken cancellation) => caches.GetAsync(
        "status",
        async ended => new ClusterView(await client.ReadStatusAsync(new() { ConfirmsReplicas = true }, ended)),
        cancellation);

    /// <summary>The high watermarks of all partitions, which is slow on a large cluster.</summary>
    public Task<Offsets> EndsAsync(CancellationToken cancellation) => caches.GetAsync(
        "ends",
        async ended => await SendAsync(
            OffsetQuestion.HighWatermark,
            (await ViewAsync(ended)).Status.Partitions().Select(static partition => partition.Id),
            ended),
        cancellation);

    /// <summary>Asks the leaders afresh.</summary>
    public async Task<Offsets> SendAsync(
        OffsetQuestion query, IEnumerable<TopicPartition> partitions, CancellationToken cancellation)
    {
        ClusterView view = await ViewAsync(cancellation);
        DateTimeOffset requestedAt = DateTimeOffset.UtcNow;
        return new Offsets(requestedAt, await query.SendAsync(calls, partitions, view.LeaderOf, cancellation));
    }

    /// <summary>An offset of each partition whose leader has answered.</summary>
    internal sealed record Offsets(DateTimeOffset Time, Dictionary<TopicPartition, long> Values)
    {
        public long? Of(TopicPartition partition) => Values.TryGetValue(partition, out long offset) ? offset : null;
    }
}
