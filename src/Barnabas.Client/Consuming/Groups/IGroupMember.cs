namespace Barnabas.Client;

/// <summary>
/// The membership of a consumer in its group, for all group protocols. Changes of the assignment take effect only in
/// <see cref="StepAsync"/>, so it does not change between polls. Disposing leaves the group.
/// </summary>
internal interface IGroupMember : IAsyncDisposable
{
    /// <summary>The current identity of this member.</summary>
    ConsumerGroupMetadata Metadata { get; }

    /// <summary>
    /// Called by every poll: applies assignment changes and starts background work without waiting for it.
    /// </summary>
    ValueTask StepAsync(
        IReadOnlyCollection<string> topics, IRebalanceListener? listener, CancellationToken cancellation);

    /// <summary>Call when the subscription has changed or the application requests a rebalance.</summary>
    void RequestRebalance();

    /// <summary>
    /// Leaves the group in place of the next heartbeat, as if <see cref="ConsumerOptions.PollIntervalMax"/> were
    /// exceeded. The next poll after that reports the partitions as lost and joins again.
    /// </summary>
    void LeaveUntilNextPoll();

    /// <summary>Like disposing; see <see cref="LeaveLimit"/> for the effect of the token.</summary>
    ValueTask CloseAsync(CancellationToken cancellation);
}
