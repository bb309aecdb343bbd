using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>
/// Replicas come from a broker and reassignments from the controller, at different moments. If a move begins or ends
/// in between, its partition seems under-replicated. So such partitions are read again until they stay the same.
/// They remain unconfirmed unless the broker is seen to have caught up with the controller.
/// </summary>
/// <param name="controller">The broker that lists reassignments.</param>
internal sealed class ReplicaConfirmation(NodeCalls nodes, BrokerInfo source, BrokerInfo controller, TimeProvider time)
{
    private const int RoundsMax = 3;

    /// <summary>For the broker to learn what the controller has decided.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private enum Freshness
    {
        /// <summary>As with ZooKeeper and Apache Kafka.</summary>
        Unknown,
        Behind,
        Current,
    }

    /// <param name="cluster">Its metadata and reassignments are updated.</param>
    /// <param name="build">Makes a status of them.</param>
    public async Task<ClusterStatus> ReadAsync(ClusterResponses cluster, Func<ClusterStatus> build, Deadline deadline)
    {
        ClusterStatus status = build();
        Dictionary<TopicPartition, PartitionStatus> open = Doubtful(status).ToDictionary(static found => found.Id);
        HashSet<TopicPartition> confirmed = [];
        for (int round = 0; round < RoundsMax && open.Count > 0 && status.KnowsReassignments; round++)
        {
            await Task.Delay(Pause, time, deadline.Cancellation).ConfigureAwait(false);
            Freshness? freshness = await TryUpdateAsync(cluster, [.. open.Keys], deadline).ConfigureAwait(false);
            if (freshness is null)
            {
                break;
            }

            status = build();
            IEnumerable<TopicPartition> read = open.Keys;
            open = Doubtful(status)
                .Where(now => open.TryGetValue(now.Id, out PartitionStatus? before)
                    && (freshness == Freshness.Behind || !RolesIn(before).SequenceEqual(RolesIn(now))))
                .ToDictionary(static now => now.Id);
            confirmed.UnionWith(freshness == Freshness.Current ? read.Except(open.Keys) : []);
        }

        return status with
        {
            Unconfirmed = Doubtful(status)
                .Where(static found => found.Replicas.All(static replica => replica.FetchProblem is null))
                .Select(static found => found.Id).Except(confirmed).ToHashSet(),
        };
    }

    private static IEnumerable<(int, bool, bool)> RolesIn(PartitionStatus partition) =>
        partition.Replicas.Select(static replica => (replica.Broker, replica.IsInSync, replica.IsAdding));

    private static IEnumerable<PartitionStatus> Doubtful(ClusterStatus status) => status.Partitions()
        .Where(partition => partition.IsUnderReplicated && partition.Replicas.Any(replica =>
            replica is { IsInSync: false, IsAdding: false, Reason: null }
            && status.FindBroker(replica.Broker)?.State == BrokerState.Up));

    /// <summary>Whether the source has applied all that the controller has committed so far.</summary>
    private async Task<Freshness> ReadFreshnessAsync(ClusterResponses cluster, Deadline deadline)
    {
        if (cluster.UsesZooKeeper || cluster.Source.MetadataOffset < 0)
        {
            return Freshness.Unknown;
        }

        (DescribeQuorumResponse? response, _) = await nodes
            .SendToControllerAsync<DescribeQuorumResponse>(source, StatusRequests.Quorum(), deadline)
            .ConfigureAwait(false);
        (DescribeClusterResponse? state, _) = await nodes
            .SendAsync<DescribeClusterResponse>(source, StatusRequests.Node, ConnectionPurpose.Data, deadline)
            .ConfigureAwait(false);
        return state is null || QuorumReader.Find(response) is not { HighWatermark: > 0 } quorum ? Freshness.Unknown
            : state.MetadataOffset + 1 >= quorum.HighWatermark ? Freshness.Current
            : Freshness.Behind;
    }

    /// <returns>Null if nothing was updated.</returns>
    private async Task<Freshness?> TryUpdateAsync(
        ClusterResponses cluster, HashSet<TopicPartition> ids, Deadline deadline)
    {
        StatusScope scope = new() { Topics = [.. ids.Select(static id => id.Topic).Distinct()] };
        (ListPartitionReassignmentsResponse? moves, _) = await nodes
            .SendToControllerAsync<ListPartitionReassignmentsResponse>(
                controller, new ListPartitionReassignmentsRequest(), deadline).ConfigureAwait(false);
        Freshness freshness = await ReadFreshnessAsync(cluster, deadline).ConfigureAwait(false);
        (MetadataResponse? metadata, _) = await nodes
            .SendAsync<MetadataResponse>(source, StatusRequests.Metadata(scope), deadline).ConfigureAwait(false);
        if (moves is not { ErrorCode: 0 } || metadata is null)
        {
            return null;
        }

        // Without a leader, it would lack the reasons of the controller.
        var fresh = (
            from topic in metadata.Topics
            from partition in topic.Partitions
            let id = new TopicPartition(topic.Name!, partition.PartitionIndex)
            where ids.Contains(id) && partition.LeaderId >= 0
            select (id, partition)).ToDictionary();
        cluster.Metadata.Topics.ForEach(topic => topic.Partitions =
            topic.Partitions.ConvertAll(old => fresh.GetValueOrDefault(new(topic.Name!, old.PartitionIndex), old)));

        ListPartitionReassignmentsResponse known = cluster.Reassignments.Response!;
        known.Topics.ForEach(topic => topic.Partitions.RemoveAll(move => IsFresh(topic.Name, move.PartitionIndex)));
        moves.Topics.ForEach(topic => topic.Partitions.RemoveAll(move => !IsFresh(topic.Name, move.PartitionIndex)));
        known.Topics.AddRange(moves.Topics);
        return freshness;

        bool IsFresh(string topic, int partition) => fresh.ContainsKey(new(topic, partition));
    }
}
