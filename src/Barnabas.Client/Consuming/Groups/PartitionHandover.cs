using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Applies assignment changes to the consumer and calls the application's rebalance listener. Called during polls. The
/// application may end its subscription at any moment: from then on the assignment is its own, and the group only gives
/// up what it had assigned.
/// </summary>
internal sealed class PartitionHandover(
    ConsumerOptions options, ConsumerPartitions partitions, AutoCommit? autoCommit, Lock gate)
{
    // Partitions whose revocation was reported to the listener but is not complete: the poll was cancelled during the
    // last commit, or the subscription ended. The next poll does not report them again.
    private readonly HashSet<TopicPartition> _announced = [];

    /// <summary>What the group had assigned when the subscription ended, until that is given up; else null.</summary>
    public EndedSubscription? Ended { get; private set; }

    /// <summary>What the group has assigned.</summary>
    public List<TopicPartition> Owned
    {
        get
        {
            lock (gate)
            {
                return Ended?.Partitions ?? partitions.All();
            }
        }
    }

    /// <summary>Call when the application ends the subscription, before it replaces the assignment.</summary>
    public void End(IRebalanceListener? listener)
    {
        // Under the lock, so that no offset is stored in between.
        lock (gate)
        {
            Ended ??= new EndedSubscription(
                gate, partitions.All(), partitions.Processed(), partitions.Handling, listener);
        }
    }

    /// <summary>
    /// Revokes partitions. With automatic commit, first commits the offsets of processed records, unless the partitions
    /// are <paramref name="lost"/>: then other members may own them already. An application that stores offsets may do
    /// so until its listener returns; the offsets are committed afterwards.
    /// </summary>
    /// <exception cref="OperationCanceledException">The poll was cancelled, or the subscription has ended.</exception>
    public async ValueTask RevokeAsync(
        IReadOnlyCollection<TopicPartition> revoked,
        bool lost,
        IRebalanceListener? listener,
        CancellationToken cancellation)
    {
        try
        {
            await GiveUpAsync(
                revoked, lost ? null : () => ProcessedFinally(revoked), listener, cancellation)
                .ConfigureAwait(false);
            lock (gate)
            {
                ThrowIfEnded();
                partitions.Set(partitions.All().Except(revoked));
            }
        }
        catch
        {
            // The partitions remain assigned, and the next poll revokes them again.
            partitions.ContinueStoring(revoked);
            throw;
        }

        partitions.Handling?.Forget(revoked);
        _announced.ExceptWith(revoked);
    }

    /// <summary>
    /// Like <see cref="RevokeAsync"/>, for the partitions of <see cref="Ended"/>, which the application has replaced
    /// already.
    /// </summary>
    public async ValueTask ReleaseAsync(EndedSubscription ended, CancellationToken cancellation)
    {
        try
        {
            await GiveUpAsync(ended.Partitions, ended.PositionsFinally, ended.Listener, cancellation)
                .ConfigureAwait(false);
        }
        catch
        {
            ended.ContinueStoring();
            throw;
        }

        if (partitions.Handling is { } handling)
        {
            // A partition may have been assigned again by then: records that were not handled are to be read again.
            partitions.ForEach(state =>
            {
                if (ended.Partitions.Contains(state.Partition)
                    && handling.FirstUnfinished(state.Partition) is { } offset)
                {
                    state.MoveBack(offset);
                }
            });
            handling.Forget(ended.Partitions);
        }

        _announced.Clear();
        Ended = null;
    }

    /// <summary>Replaces the assignment. Partitions that remain assigned keep their positions.</summary>
    /// <exception cref="OperationCanceledException">The poll was cancelled, or the subscription has ended.</exception>
    public async ValueTask AssignAsync(
        IReadOnlyCollection<TopicPartition> assigned, IRebalanceListener? listener, CancellationToken cancellation)
    {
        List<TopicPartition> added;
        lock (gate)
        {
            ThrowIfEnded();
            added = [.. assigned.Except(partitions.All().Except(_announced))];
            partitions.Set(assigned);
        }

        _announced.Clear();
        ClientMetrics.Rebalanced(options.GroupId!);
        if (listener is not null)
        {
            await listener.OnAssignedAsync(added, cancellation).ConfigureAwait(false);
        }
    }

    /// <param name="revoked">The partitions.</param>
    /// <param name="positions">What to commit; null if the partitions are lost.</param>
    /// <param name="listener">The application's rebalance listener; null for none.</param>
    /// <param name="cancellation">Stops waiting.</param>
    private async ValueTask GiveUpAsync(
        IReadOnlyCollection<TopicPartition> revoked,
        Func<IReadOnlyDictionary<TopicPartition, CommittedOffset>>? positions,
        IRebalanceListener? listener,
        CancellationToken cancellation)
    {
        if (revoked.Count == 0)
        {
            return;
        }

        if (positions is not null && !options.EnableAutoOffsetStore)
        {
            // Stored offsets exclude handlers that run concurrently with polls, so there is none to wait for.
            try
            {
                await AnnounceAsync(revoked, lost: false, listener, cancellation).ConfigureAwait(false);
            }
            finally
            {
                await CommitAsync(positions(), cancellation).ConfigureAwait(false);
            }
        }
        else
        {
            if (partitions.Handling is { } handling)
            {
                await handling.RevokeAsync(revoked, lost: positions is null, cancellation).ConfigureAwait(false);
            }

            if (positions is not null)
            {
                await CommitAsync(positions(), cancellation).ConfigureAwait(false);
            }

            await AnnounceAsync(revoked, lost: positions is null, listener, cancellation).ConfigureAwait(false);
        }
    }

    private async ValueTask AnnounceAsync(
        IReadOnlyCollection<TopicPartition> revoked,
        bool lost,
        IRebalanceListener? listener,
        CancellationToken cancellation)
    {
        List<TopicPartition> unknown = [.. revoked.Except(_announced)];
        if (unknown.Count > 0 && listener is not null)
        {
            ValueTask notified = lost
                ? listener.OnLostAsync(unknown, cancellation)
                : listener.OnRevokedAsync(unknown, cancellation);
            await notified.ConfigureAwait(false);
        }

        _announced.UnionWith(unknown);
    }

    private ValueTask CommitAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> positions, CancellationToken cancellation) =>
        autoCommit?.CommitLastAsync(positions, cancellation) ?? default;

    private Dictionary<TopicPartition, CommittedOffset> ProcessedFinally(IReadOnlyCollection<TopicPartition> revoked)
    {
        lock (gate)
        {
            // Otherwise these would be offsets of the application's own assignment, which may belong to other members.
            ThrowIfEnded();
            return partitions.ProcessedFinally(revoked);
        }
    }

    // Ends what the poll does for the group, as a cancellation would.
    private void ThrowIfEnded()
    {
        if (Ended is not null)
        {
            throw new OperationCanceledException("The subscription has ended.");
        }
    }
}
