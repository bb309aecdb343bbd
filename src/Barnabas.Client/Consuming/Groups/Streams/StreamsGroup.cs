using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>Runs a <see cref="StreamsMembership"/> during polls (KIP-1071).</summary>
internal sealed class StreamsGroup(
    ConsumerOptions options,
    CoordinatorFinder coordinator,
    ClusterMetadata metadata,
    PartitionHandover partitions,
    StreamsMember member,
    StreamsMembership membership,
    Lock gate,
    Action wake)
    : EpochGroup<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(
        options, coordinator, partitions, membership, gate, wake)
{
    private readonly StreamsMembership _membership = membership;
    private Task _describing = Task.CompletedTask;

    /// <inheritdoc/>
    protected override async ValueTask ApplyTargetAsync(
        IReadOnlyCollection<string> topics, IRebalanceListener? listener, CancellationToken cancellation)
    {
        if (_membership.MayLackTasks && _describing.IsCompleted)
        {
            _describing = FindMissedTasksAsync(cancellation);
        }

        if (_membership.Target is { } target && PartitionsOf(target.Active, topics) is { } wanted)
        {
            await Partitions
                .RevokeAsync([.. Partitions.Owned.Except(wanted)], lost: false, listener, cancellation)
                .ConfigureAwait(false);
            await Partitions.AssignAsync(wanted, listener, cancellation).ConfigureAwait(false);
            lock (Gate)
            {
                _membership.TargetApplied(target);
            }
        }

        lock (Gate)
        {
            member.Snapshot = _membership.Snapshot;
        }
    }

    /// <summary>
    /// Asks the coordinator for the tasks of this member. It sends them only once, in a response that may have been
    /// lost.
    /// </summary>
    private async Task FindMissedTasksAsync(CancellationToken cancellation)
    {
        await CallerContext.SwitchToThreadPool();
        StreamsGroupDescribeResponse? response = null;
        try
        {
            StreamsGroupDescribeRequest request = new();
            request.GroupIds.Add(Options.GroupId!);
            KafkaConnection connection = await Coordinator.ConnectAsync(cancellation).ConfigureAwait(false);
            response = await connection
                .SendAsync<StreamsGroupDescribeResponse>(request, cancellation: cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            // Asked again later.
        }

        lock (Gate)
        {
            _membership.OnDescribed(response);
        }

        Wake();
    }

    /// <summary>
    /// The input partitions of tasks; null if the metadata does not contain all of them yet, for example those of a
    /// topic that the coordinator has just created.
    /// </summary>
    private List<TopicPartition>? PartitionsOf(IReadOnlyList<StreamsTaskId> tasks, IReadOnlyCollection<string> topics)
    {
        ILookup<string?, string> topicsOf = topics.ToLookup(member.SubtopologyOf, StringComparer.Ordinal);
        List<TopicPartition> wanted = [];
        foreach (StreamsTaskId task in tasks)
        {
            bool isKnown = false;
            foreach (string topic in topicsOf[task.SubtopologyId])
            {
                int count = metadata.Current.Topics.GetValueOrDefault(topic)?.Partitions.Count ?? 0;
                if (count == 0)
                {
                    isKnown = false;
                    break;
                }

                if (task.Partition < count)
                {
                    isKnown = true;
                    wanted.Add(new TopicPartition(topic, task.Partition));
                }
            }

            if (!isKnown)
            {
                metadata.Request();
                return null;
            }
        }

        return wanted;
    }
}
