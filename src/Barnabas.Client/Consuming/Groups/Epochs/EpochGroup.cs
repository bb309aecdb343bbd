using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// Runs an <see cref="EpochMembership{TRequest, TResponse}"/> during polls. How the assignment from the coordinator is
/// applied depends on the type of the group.
/// </summary>
internal abstract class EpochGroup<TRequest, TResponse>(
    ConsumerOptions options,
    CoordinatorFinder coordinator,
    PartitionHandover partitions,
    EpochMembership<TRequest, TResponse> membership,
    Lock gate,
    Action wake) : IGroupMember
    where TRequest : IApiMessage
    where TResponse : class, IMessage<TResponse>, new()
{
    private readonly GroupHeartbeats<TRequest, TResponse> _heartbeats =
        new(options, coordinator, membership, gate, wake);

    /// <inheritdoc/>
    public ConsumerGroupMetadata Metadata => _heartbeats.Metadata;

    protected ConsumerOptions Options => options;

    protected CoordinatorFinder Coordinator => coordinator;

    protected PartitionHandover Partitions => partitions;

    /// <summary>The consumer's lock, which guards the membership.</summary>
    protected Lock Gate => gate;

    /// <inheritdoc/>
    public async ValueTask StepAsync(
        IReadOnlyCollection<string> topics, IRebalanceListener? listener, CancellationToken cancellation)
    {
        bool lost;
        lock (gate)
        {
            _heartbeats.Polled();
            membership.Polled(topics);
            lost = membership.LostMembership;
        }

        if (membership.Failure is { } failure)
        {
            throw failure;
        }

        if (lost)
        {
            await partitions.RevokeAsync(partitions.Owned, lost: true, listener, cancellation).ConfigureAwait(false);
            lock (gate)
            {
                membership.PartitionsReleased();
            }
        }

        await ApplyTargetAsync(topics, listener, cancellation).ConfigureAwait(false);
        _heartbeats.Start();
        KafkaException? refusal;
        lock (gate)
        {
            refusal = membership.TakeRefusal();
        }

        if (refusal is not null)
        {
            throw refusal;
        }
    }

    /// <inheritdoc/>
    /// <remarks>The coordinator decides about rebalances; this only sends a changed subscription immediately.</remarks>
    public void RequestRebalance() => _heartbeats.SendNow();

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _heartbeats.DisposeAsync();

    /// <inheritdoc/>
    public ValueTask CloseAsync(CancellationToken cancellation) => _heartbeats.CloseAsync(cancellation);

    /// <inheritdoc/>
    public void LeaveUntilNextPoll() => _heartbeats.LeaveUntilNextPoll();

    /// <summary>Makes a waiting poll continue.</summary>
    protected void Wake() => wake();

    /// <summary>Revokes and adds partitions according to the target assignment, if there is one.</summary>
    protected abstract ValueTask ApplyTargetAsync(
        IReadOnlyCollection<string> topics, IRebalanceListener? listener, CancellationToken cancellation);
}
