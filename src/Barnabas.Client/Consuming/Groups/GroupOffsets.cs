using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>Commits and fetches the offsets of a group through its coordinator.</summary>
internal sealed class GroupOffsets(ConsumerOptions options, CoordinatorFinder coordinator, Lock gate)
{
    // Later versions identify topics by id; all supported brokers accept names.
    private const short CommitHighest = 9;
    private const short FetchHighest = 9;

    private readonly Backoff _backoff = new(options.RetryBackoff, options.RetryBackoffMax);

    /// <summary>The member that commits. Only polls replace it.</summary>
    public ICommittingMember Membership { private get; set; } = new GroupMembership();

    /// <summary>
    /// Commits offsets with the identity of this member, so that the coordinator rejects those of a removed member.
    /// </summary>
    /// <exception cref="KafkaException">
    /// The commit was rejected completely or in part. With <see cref="ErrorCode.IllegalGeneration"/>,
    /// <see cref="ErrorCode.UnknownMemberId"/> or <see cref="ErrorCode.RebalanceInProgress"/>, other members may own
    /// the partitions now.
    /// </exception>
    public Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets, CancellationToken cancellation) =>
        CommitAsync(offsets, options.CallTimeout, missing: null, inline: false, cancellation);

    /// <summary>
    /// Like <see cref="CommitAsync(IReadOnlyDictionary{TopicPartition, CommittedOffset}, CancellationToken)"/>, for
    /// offsets that the application did not ask to commit. Deleted topics do not hold up the others.
    /// </summary>
    /// <param name="offsets">The offsets.</param>
    /// <param name="isPeriodic">
    /// True for a single attempt, after which the caller continues on the thread of the connection. False to retry for
    /// <see cref="ConsumerOptions.CallTimeout"/>.
    /// </param>
    /// <param name="cancellation">Stops waiting.</param>
    /// <returns>The partitions that the cluster does not know.</returns>
    public async Task<IReadOnlyCollection<TopicPartition>> CommitKnownAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets, bool isPeriodic, CancellationToken cancellation)
    {
        TimeSpan timeout = isPeriodic ? TimeSpan.Zero : options.CallTimeout;
        List<TopicPartition> missing = [];
        await CommitAsync(offsets, timeout, missing, isPeriodic, cancellation).ConfigureAwait(false);
        return missing;
    }

    /// <summary>Returns the committed offsets of these partitions; those without one are omitted.</summary>
    /// <param name="partitions">The partitions.</param>
    /// <param name="cancellation">Stops waiting.</param>
    /// <param name="requireStable">
    /// True to wait for transactions that contain newer offsets; false to return the older ones.
    /// </param>
    public async Task<Dictionary<TopicPartition, CommittedOffset>> FetchAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation, bool requireStable = true)
    {
        MonotonicTime deadline = options.Time.Monotonic + options.CallTimeout;
        for (int failures = 1; ; failures++)
        {
            Dictionary<TopicPartition, CommittedOffset> found = [];
            ErrorCode error =
                await FetchOnceAsync(partitions, found, requireStable, cancellation).ConfigureAwait(false);
            if (error == ErrorCode.None)
            {
                return found;
            }

            GroupReaction reaction = GroupRules.On(ApiKey.OffsetFetch, error);
            if (reaction == GroupReaction.FindCoordinator)
            {
                coordinator.Forget();
            }

            if (reaction == GroupReaction.Fail || options.Time.Monotonic >= deadline)
            {
                throw new KafkaException(error, $"group {options.GroupId}: fetching offsets failed: {error}");
            }

            await Task.Delay(_backoff.Wait(failures, options.Entropy), options.Time, cancellation)
                .ConfigureAwait(false);
        }
    }

    private async Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        TimeSpan timeout,
        List<TopicPartition>? missing,
        bool inline,
        CancellationToken cancellation)
    {
        if (offsets.Count == 0)
        {
            return;
        }

        // Once for all attempts: with a newer identity a late one could replace what the next owner has committed.
        GroupIdentity identity = CurrentIdentity();
        MonotonicTime began = options.Time.Monotonic;
        MonotonicTime deadline = began + timeout;
        for (int failures = 1; ; failures++)
        {
            missing?.Clear();
            ErrorCode error = await CommitOnceAsync(identity, offsets, missing, inline, cancellation)
                .ConfigureAwait(false);
            if (error == ErrorCode.None)
            {
                ClientMetrics.Finished("commit", options.GroupId, options.Time.Monotonic - began);
                return;
            }

            bool retry = GroupRules.On(ApiKey.OffsetCommit, error)
                is GroupReaction.Retry or GroupReaction.FindCoordinator;
            if (!retry || options.Time.Monotonic >= deadline)
            {
                ClientMetrics.Finished("commit", options.GroupId, options.Time.Monotonic - began, error);
                throw new KafkaException(error, $"group {options.GroupId}: the commit was rejected: {error}");
            }

            if (error == ErrorCode.StaleMemberEpoch)
            {
                identity = CurrentIdentity();
            }

            await Task.Delay(_backoff.Wait(failures, options.Entropy), options.Time, cancellation)
                .ConfigureAwait(false);
        }
    }

    private GroupIdentity CurrentIdentity()
    {
        lock (gate)
        {
            return Membership.Identity;
        }
    }

    /// <summary>
    /// Connects to the coordinator, which answers the requests of a connection in order: a request behind a JoinGroup
    /// would wait until all members have joined, and a commit would then be rejected.
    /// </summary>
    private Task<KafkaConnection> ConnectAsync(CancellationToken cancellation)
    {
        bool isRejoining;
        lock (gate)
        {
            isRejoining = Membership.IsRejoining;
        }

        return coordinator.ConnectAsync(
            cancellation, isRejoining ? ConnectionPurpose.DuringJoin : ConnectionPurpose.Coordination);
    }

    private async Task<ErrorCode> CommitOnceAsync(
        GroupIdentity identity,
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        List<TopicPartition>? missing,
        bool inline,
        CancellationToken cancellation)
    {
        OffsetCommitRequest request = new()
        {
            GroupId = options.GroupId!,
            MemberId = identity.MemberId,
            GenerationIdOrMemberEpoch = identity.Generation,
            GroupInstanceId = identity.MemberId.Length > 0 ? options.GroupInstanceId : null,
        };
        Dictionary<string, OffsetCommitRequest.OffsetCommitRequestTopic> topics = new(StringComparer.Ordinal);
        foreach ((TopicPartition partition, CommittedOffset offset) in offsets)
        {
            if (!topics.TryGetValue(partition.Topic, out OffsetCommitRequest.OffsetCommitRequestTopic? topic))
            {
                topics.Add(partition.Topic, topic =
                    new OffsetCommitRequest.OffsetCommitRequestTopic { Name = partition.Topic });
                request.Topics.Add(topic);
            }

            topic.Partitions.Add(new OffsetCommitRequest.OffsetCommitRequestPartition
            {
                PartitionIndex = partition.Partition,
                CommittedOffset = offset.Offset.Value,
                CommittedLeaderEpoch = offset.LeaderEpoch.Value,
                CommittedMetadata = offset.Metadata,
            });
        }

        try
        {
            KafkaConnection connection = await ConnectAsync(cancellation).ConfigureAwait(false);
            OffsetCommitResponse response = await connection
                .SendAsync<OffsetCommitResponse>(request, CommitHighest, inline: inline, cancellation: cancellation)
                    .ConfigureAwait(false);
            return FirstError(response, identity.Generation, missing);
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            coordinator.Forget();
            return ErrorCode.CoordinatorNotAvailable;
        }
    }

    /// <param name="response">The response.</param>
    /// <param name="generation">The generation in the request.</param>
    /// <param name="missing">Receives unknown partitions; null if they are errors.</param>
    private ErrorCode FirstError(OffsetCommitResponse response, int generation, List<TopicPartition>? missing)
    {
        foreach (OffsetCommitResponse.OffsetCommitResponseTopic topic in response.Topics)
        {
            foreach (OffsetCommitResponse.OffsetCommitResponsePartition partition in topic.Partitions)
            {
                ErrorCode error = (ErrorCode)partition.ErrorCode;
                if (error == ErrorCode.None)
                {
                    continue;
                }

                if (error == ErrorCode.UnknownTopicOrPartition && missing is not null)
                {
                    missing.Add(new TopicPartition(topic.Name, partition.PartitionIndex));
                    continue;
                }

                lock (gate)
                {
                    if (Membership.OnCommitResponse(error, generation) == GroupReaction.FindCoordinator)
                    {
                        coordinator.Forget();
                    }
                }

                return error;
            }
        }

        return ErrorCode.None;
    }

    private async Task<ErrorCode> FetchOnceAsync(
        IReadOnlyCollection<TopicPartition> partitions,
        Dictionary<TopicPartition, CommittedOffset> found,
        bool requireStable,
        CancellationToken cancellation)
    {
        try
        {
            KafkaConnection connection = await ConnectAsync(cancellation).ConfigureAwait(false);
            // Version 8 supports several groups per request and uses other fields for them.
            short version = connection.Versions.Pick(ApiKey.OffsetFetch, FetchHighest);
            OffsetFetchRequest request = version >= 8 ? RequestForGroups(partitions) : RequestForOneGroup(partitions);
            // KIP-447: wait for pending transactional offset commits instead of returning older offsets.
            request.RequireStable = requireStable && version >= 7;
            OffsetFetchResponse response = await connection
                .SendAsync<OffsetFetchResponse>(request, FetchHighest, cancellation: cancellation)
                    .ConfigureAwait(false);
            return version >= 8 ? ReadGroups(response, found) : ReadOneGroup(response, found);
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            return ErrorCode.CoordinatorNotAvailable;
        }
    }

    private OffsetFetchRequest RequestForGroups(IReadOnlyCollection<TopicPartition> partitions)
    {
        OffsetFetchRequest.OffsetFetchRequestGroup group = new() { GroupId = options.GroupId!, Topics = [] };
        foreach (IGrouping<string, TopicPartition> topic in partitions.GroupBy(p => p.Topic, StringComparer.Ordinal))
        {
            OffsetFetchRequest.OffsetFetchRequestTopics requested = new() { Name = topic.Key };
            requested.PartitionIndexes.AddRange(topic.Select(p => p.Partition));
            group.Topics.Add(requested);
        }

        OffsetFetchRequest request = new();
        request.Groups.Add(group);
        return request;
    }

    private OffsetFetchRequest RequestForOneGroup(IReadOnlyCollection<TopicPartition> partitions)
    {
        OffsetFetchRequest request = new() { GroupId = options.GroupId!, Topics = [] };
        foreach (IGrouping<string, TopicPartition> topic in partitions.GroupBy(p => p.Topic, StringComparer.Ordinal))
        {
            OffsetFetchRequest.OffsetFetchRequestTopic requested = new() { Name = topic.Key };
            requested.PartitionIndexes.AddRange(topic.Select(p => p.Partition));
            request.Topics.Add(requested);
        }

        return request;
    }

    private static ErrorCode ReadGroups(OffsetFetchResponse response, Dictionary<TopicPartition, CommittedOffset> found)
    {
        ErrorCode error = ErrorCode.None;
        foreach (OffsetFetchResponse.OffsetFetchResponseGroup group in response.Groups)
        {
            error = group.ErrorCode != 0 ? (ErrorCode)group.ErrorCode : error;
            foreach (OffsetFetchResponse.OffsetFetchResponseTopics topic in group.Topics)
            {
                foreach (OffsetFetchResponse.OffsetFetchResponsePartitions partition in topic.Partitions)
                {
                    error = partition.ErrorCode != 0 ? (ErrorCode)partition.ErrorCode : error;
                    Add(
                        found,
                        new TopicPartition(topic.Name, partition.PartitionIndex),
                        partition.CommittedOffset,
                        partition.CommittedLeaderEpoch,
                        partition.Metadata);
                }
            }
        }

        return error;
    }

    private static ErrorCode ReadOneGroup(
        OffsetFetchResponse response, Dictionary<TopicPartition, CommittedOffset> found)
    {
        ErrorCode error = (ErrorCode)response.ErrorCode;
        foreach (OffsetFetchResponse.OffsetFetchResponseTopic topic in response.Topics)
        {
            foreach (OffsetFetchResponse.OffsetFetchResponsePartition partition in topic.Partitions)
            {
                error = partition.ErrorCode != 0 ? (ErrorCode)partition.ErrorCode : error;
                Add(
                    found,
                    new TopicPartition(topic.Name, partition.PartitionIndex),
                    partition.CommittedOffset,
                    partition.CommittedLeaderEpoch,
                    partition.Metadata);
            }
        }

        return error;
    }

    private static void Add(
        Dictionary<TopicPartition, CommittedOffset> found,
        TopicPartition partition,
        long offset,
        int leaderEpoch,
        string? metadata)
    {
        // -1 means that there is no committed offset.
        if (offset >= 0)
        {
            found[partition] = new CommittedOffset(new Offset(offset), metadata ?? "")
            {
                LeaderEpoch = new LeaderEpoch(leaderEpoch),
            };
        }
    }
}
