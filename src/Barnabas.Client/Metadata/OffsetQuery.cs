using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// Sends ListOffsets requests to partition leaders. Retries retriable errors, for example after a leader change, until
/// the call times out.
/// </summary>
internal sealed class OffsetQuery(ClientOptions options, BrokerConnections connections, ClusterMetadata metadata)
{
    /// <summary>Looks up all offsets.</summary>
    /// <exception cref="KafkaException">One of them was not found in time, or cannot be found.</exception>
    public async Task<Dictionary<TopicPartition, ListedOffset>> RunAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> wanted,
        IsolationLevel isolation,
        TimeSpan timeout,
        CancellationToken cancellation)
    {
        OffsetLookup lookup = await LookUpAsync(wanted, isolation, timeout, needsAll: true, cancellation)
            .ConfigureAwait(false);
        if (lookup.Found.Count == wanted.Count)
        {
            return lookup.Found;
        }

        KafkaException? problem = lookup.Failed.Values.MinBy(static error => error.IsRetriable);
        throw problem is { IsRetriable: false }
            ? problem
            : new KafkaException(
                ErrorCode.RequestTimedOut,
                    $"ListOffsets did not succeed within {timeout}: {problem?.Message}", inner: problem);
    }

    /// <summary>Looks up offsets. A partition that fails does not keep the others from being found.</summary>
    /// <param name="wanted">The partitions.</param>
    /// <param name="isolation">Whether open transactions count.</param>
    /// <param name="timeout">How long retriable errors are retried.</param>
    /// <param name="needsAll">True to end as soon as an offset cannot be found.</param>
    /// <param name="cancellation">Stops waiting.</param>
    public async Task<OffsetLookup> LookUpAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> wanted,
        IsolationLevel isolation,
        TimeSpan timeout,
        bool needsAll,
        CancellationToken cancellation)
    {
        MonotonicTime deadline = options.Time.Monotonic + timeout;
        Backoff backoff = new(options.RetryBackoff, options.RetryBackoffMax);
        OffsetLookup lookup = new();
        for (int failures = 1; ; failures++)
        {
            await RunOnceAsync(wanted, lookup, isolation, cancellation).ConfigureAwait(false);
            int open = wanted.Keys.Count(lookup.IsOpen);
            bool hasFailed = lookup.Found.Count + open < wanted.Count;
            if (open == 0 || (needsAll && hasFailed) || options.Time.Monotonic >= deadline)
            {
                return lookup;
            }

            metadata.Request();
            await Task.Delay(backoff.Wait(failures, options.Entropy), options.Time, cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Why there is no leader to ask about a partition.</summary>
    public static KafkaException NoLeader(ClusterSnapshot cluster, TopicPartition partition)
    {
        ErrorCode error = cluster.Topics.GetValueOrDefault(partition.Topic)?.Error ?? ErrorCode.None;
        if (error == ErrorCode.None)
        {
            error = cluster.Partition(partition) is null
                ? ErrorCode.UnknownTopicOrPartition
                : ErrorCode.LeaderNotAvailable;
        }

        return new KafkaException(error, $"{partition} has no known leader: {error}");
    }

    private async Task RunOnceAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> wanted,
        OffsetLookup lookup,
        IsolationLevel isolation,
        CancellationToken cancellation)
    {
        ClusterSnapshot cluster = metadata.Current;
        SortedDictionary<int, List<TopicPartition>> byLeader = [];
        foreach (TopicPartition partition in wanted.Keys.Where(lookup.IsOpen))
        {
            int leader = cluster.Partition(partition)?.Leader ?? -1;
            if (leader < 0 || !cluster.Brokers.ContainsKey(leader))
            {
                lookup.Failed[partition] = NoLeader(cluster, partition);
                continue;
            }

            if (!byLeader.TryGetValue(leader, out List<TopicPartition>? list))
            {
                byLeader.Add(leader, list = []);
            }

            list.Add(partition);
        }

        foreach ((int leader, List<TopicPartition> partitions) in byLeader)
        {
            try
            {
                KafkaConnection connection = await connections
                    .GetAsync(leader, ConnectionPurpose.Data, cluster.Brokers[leader].Address, cancellation)
                    .ConfigureAwait(false);
                CheckVersion(connection.Versions, partitions.Max(partition => wanted[partition].LowestVersion));
                ListOffsetsRequest request = Encode(partitions, wanted, cluster, isolation);
                ListOffsetsResponse response = await connection
                    .SendAsync<ListOffsetsResponse>(request, cancellation: cancellation).ConfigureAwait(false);
                Decode(response, lookup);
            }
            catch (KafkaException error)
            {
                partitions.ForEach(partition => lookup.Failed[partition] = error);
            }
        }
    }

    private static void CheckVersion(BrokerVersions versions, short lowest)
    {
        if (versions.Pick(ApiKey.ListOffsets) < lowest)
        {
            throw new KafkaException(
                ErrorCode.UnsupportedVersion, $"the broker does not support ListOffsets version {lowest}");
        }
    }

    private static ListOffsetsRequest Encode(
        List<TopicPartition> partitions,
        IReadOnlyDictionary<TopicPartition, OffsetSpec> wanted,
        ClusterSnapshot cluster,
        IsolationLevel isolation)
    {
        ListOffsetsRequest request = new() { ReplicaId = -1, IsolationLevel = (sbyte)isolation };
        Dictionary<string, ListOffsetsRequest.ListOffsetsTopic> topics = new(StringComparer.Ordinal);
        foreach (TopicPartition partition in partitions)
        {
            if (!topics.TryGetValue(partition.Topic, out ListOffsetsRequest.ListOffsetsTopic? topic))
            {
                topics.Add(partition.Topic, topic = new ListOffsetsRequest.ListOffsetsTopic { Name = partition.Topic });
                request.Topics.Add(topic);
            }

            topic.Partitions.Add(new ListOffsetsRequest.ListOffsetsPartition
            {
                PartitionIndex = partition.Partition,
                CurrentLeaderEpoch = cluster.Partition(partition)?.LeaderEpoch ?? -1,
                Timestamp = wanted[partition].Timestamp,
            });
        }

        return request;
    }

    private static void Decode(ListOffsetsResponse response, OffsetLookup lookup)
    {
        foreach (ListOffsetsResponse.ListOffsetsTopicResponse topic in response.Topics)
        {
            foreach (ListOffsetsResponse.ListOffsetsPartitionResponse partition in topic.Partitions)
            {
                TopicPartition name = new(topic.Name, partition.PartitionIndex);
                ErrorCode error = (ErrorCode)partition.ErrorCode;
                if (error != ErrorCode.None)
                {
                    lookup.Failed[name] = new KafkaException(error, $"offsets of {name}: {error}");
                    continue;
                }

                lookup.Failed.Remove(name);
                lookup.Found[name] = new ListedOffset(
                    partition.Offset < 0 ? null : new Offset(partition.Offset),
                    partition.Timestamp,
                    new LeaderEpoch(partition.LeaderEpoch));
            }
        }
    }
}
