using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// What a consumer subscribes to, and its membership in the group, which ends with the subscription: the next poll then
/// leaves the group, so that other members get the partitions, and commits no longer bear the identity of a member.
/// </summary>
internal sealed class GroupSubscription : IAsyncDisposable
{
    private readonly ConsumerOptions _options;
    private readonly ClusterMetadata _metadata;
    private readonly ConsumerPartitions _partitions;
    private readonly CoordinatorFinder _coordinator;
    private readonly AutoCommit? _autoCommit;
    private readonly PartitionHandover _handover;
    private readonly Lock _gate;
    private readonly Action _wake;
    private Subscription? _current;

    public GroupSubscription(
        ConsumerOptions options,
        BrokerConnections connections,
        ClusterMetadata metadata,
        ConsumerPartitions partitions,
        Lock gate,
        Action wake,
        Action<KafkaException> fail)
    {
        _options = options;
        _metadata = metadata;
        _partitions = partitions;
        _gate = gate;
        _wake = wake;
        _coordinator = new CoordinatorFinder(options, connections, metadata, options.GroupId!);
        Offsets = new GroupOffsets(options, _coordinator, gate);
        _autoCommit = options.EnableAutoCommit ? new AutoCommit(options, partitions, Offsets, fail) : null;
        _handover = new PartitionHandover(options, partitions, _autoCommit, gate);
        Member = NewMember();
    }

    public GroupOffsets Offsets { get; }

    public IGroupMember Member { get; private set; }

    /// <summary>Null if the application commits.</summary>
    public AutoCommit? AutoCommit => _autoCommit;

    /// <summary>False if the application assigns partitions itself.</summary>
    public bool IsSubscribed => _current is not null;

    /// <summary>What polls still have to give up, because the application has ended its subscription.</summary>
    public IReadOnlyCollection<TopicPartition> Ended => _handover.Ended?.Partitions ?? [];

    public void Begin(Subscription subscription)
    {
        subscription.Track(_metadata);
        if (_current is null && _partitions.All().Count > 0)
        {
            // What the application has assigned itself is given up, too: members begin at the offsets of the group.
            _handover.End(listener: null);
            _partitions.Set([]);
        }

        _current = subscription;
        Member.RequestRebalance();
    }

    /// <summary>Ends the subscription. The caller then replaces the assignment.</summary>
    public void End()
    {
        if (_current is { } subscription)
        {
            _current = null;
            _handover.End(subscription.Listener);
        }
    }

    /// <summary>
    /// Stores an offset for the next commit. The partition may be assigned, still have to be given up, or both.
    /// </summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned, or no longer.</exception>
    public void Store(TopicPartition partition, CommittedOffset next)
    {
        lock (_gate)
        {
            if (_handover.Ended?.TryStore(partition, next) != true || _partitions.All().Contains(partition))
            {
                _partitions.Store(partition, next);
            }
        }
    }

    /// <summary>The offset to commit for each partition that is assigned or still has to be given up.</summary>
    public Dictionary<TopicPartition, CommittedOffset> Processed()
    {
        Dictionary<TopicPartition, CommittedOffset> processed = _partitions.Processed();
        foreach ((TopicPartition partition, CommittedOffset offset) in _handover.Ended?.Positions() ?? [])
        {
            processed.TryAdd(partition, offset);
        }

        return processed;
    }

    /// <summary>Commits offsets for the application.</summary>
    public Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets, CancellationToken cancellation)
    {
        _handover.Ended?.Committed(offsets);
        return Offsets.CommitAsync(offsets, cancellation);
    }

    /// <summary>Records from this offset on were not processed before the subscription ended.</summary>
    public void Unread(TopicPartition partition, CommittedOffset from)
    {
        if (_options.EnableAutoOffsetStore)
        {
            _handover.Ended?.Unread(partition, from);
        }
    }

    /// <summary>
    /// Gives up what the application owned under a subscription that it has ended, and leaves the group. Called by
    /// every poll and at closing.
    /// </summary>
    public async ValueTask ReleaseAsync(CancellationToken cancellation)
    {
        if (_handover.Ended is { } ended)
        {
            await _handover.ReleaseAsync(ended, cancellation).ConfigureAwait(false);
            await Member.CloseAsync(cancellation).ConfigureAwait(false);
            Member = NewMember();
        }
    }

    /// <summary>Called by every poll.</summary>
    public async ValueTask StepAsync(CancellationToken cancellation)
    {
        _autoCommit?.Hold();
        try
        {
            await StepMemberAsync(cancellation).ConfigureAwait(false);
            _autoCommit?.CommitIfDue();
        }
        finally
        {
            _autoCommit?.Resume();
        }
    }

    /// <summary>
    /// Commits what is processed and leaves the group, so that other members get the partitions. Call between polls.
    /// </summary>
    public async Task LeaveUntilNextPollAsync(CancellationToken cancellation)
    {
        _autoCommit?.Hold();
        try
        {
            if (_autoCommit is not null)
            {
                await _autoCommit.CommitLastAsync(Processed(), cancellation).ConfigureAwait(false);
            }
        }
        finally
        {
            Member.LeaveUntilNextPoll();
            _autoCommit?.Resume();
        }
    }

    private async ValueTask StepMemberAsync(CancellationToken cancellation)
    {
        await ReleaseAsync(cancellation).ConfigureAwait(false);
        if (_current is { } subscription)
        {
            try
            {
                await Member.StepAsync(subscription.Topics(_metadata.Current), subscription.Listener, cancellation)
                    .ConfigureAwait(false);
            }
            catch (OperationCanceledException)
                when (_handover.Ended is not null && !cancellation.IsCancellationRequested)
            {
                // The application has ended the subscription during a rebalance.
            }

            // Before the new assignment begins at the committed offsets.
            await ReleaseAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Commits the final offsets, if automatic commit is enabled, and leaves the group.</summary>
    public async ValueTask CloseAsync(CancellationToken cancellation)
    {
        if (_autoCommit is not null)
        {
            await _autoCommit.FinishAsync(cancellation).ConfigureAwait(false);
        }

        _autoCommit?.Dispose();
        await Member.CloseAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Leaves the group.</summary>
    public ValueTask DisposeAsync()
    {
        _autoCommit?.Dispose();
        return Member.DisposeAsync();
    }

    private IGroupMember NewMember()
    {
        // The client chooses the member id of groups with member epochs (KIP-1082).
        string id = Uuid.Random(_options.Entropy).ToString();
        if (_options.StreamsMember is { } topology)
        {
            StreamsMembership streams = new(_options, topology, id);
            Offsets.Membership = streams;
            return new StreamsGroup(
                _options, _coordinator, _metadata, _handover, topology, streams, _gate, _wake);
        }

        if (_options.GroupProtocol == GroupProtocol.Consumer)
        {
            ConsumerMembership consumer = new(_options, id);
            Offsets.Membership = consumer;
            return new ConsumerGroup(_options, _coordinator, _metadata, _handover, consumer, _gate, _wake);
        }

        GroupMembership classic = new();
        Offsets.Membership = classic;
        return new ClassicGroup(_options, _coordinator, _metadata, _handover, classic, _gate, _wake);
    }
}
