using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// Runs a <see cref="GroupMembership"/>. A rebalance starts and completes only during polls, so the assignment does not
/// change between them; JoinGroup, SyncGroup and heartbeats run in the background.
/// </summary>
internal sealed class ClassicGroup : IGroupMember
{
    private readonly ConsumerOptions _options;
    private readonly CoordinatorFinder _coordinator;
    private readonly ClusterMetadata _metadata;
    private readonly PartitionHandover _partitions;
    private readonly GroupMembership _membership;
    private readonly Lock _gate;
    private readonly Action _wake;
    private readonly CancellationTokenSource _closing = new();
    private readonly Backoff _backoff;
    private Rebalance? _rebalance;
    private Task _rebalancing = Task.CompletedTask;
    private Task _heartbeats = Task.CompletedTask;
    private Dictionary<string, int>? _leaderCounts;
    private ReplicaRacks? _leaderRacks;
    // The last metadata that was compared with _leaderRacks, which takes a while with many partitions.
    private ClusterSnapshot? _compared;
    private string[] _joinedTopics = [];
    private IReadOnlyCollection<TopicPartition> _lastAssigned = [];
    private int _lastGeneration = -1;
    private int _failures;
    private MonotonicTime _notBefore;
    private MonotonicTime _lastPoll;
    private bool _mustLeave;

    public ClassicGroup(
        ConsumerOptions options,
        CoordinatorFinder coordinator,
        ClusterMetadata metadata,
        PartitionHandover partitions,
        GroupMembership membership,
        Lock gate,
        Action wake)
    {
        _options = options;
        _coordinator = coordinator;
        _metadata = metadata;
        _partitions = partitions;
        _membership = membership;
        _gate = gate;
        _wake = wake;
        _backoff = new Backoff(options.RetryBackoff, options.RetryBackoffMax);
        _lastPoll = options.Time.Monotonic;
    }

    /// <inheritdoc/>
    public ConsumerGroupMetadata Metadata
    {
        get
        {
            lock (_gate)
            {
                (string memberId, int generation) = _membership.Identity;
                return new ConsumerGroupMetadata(_options.GroupId!, generation, memberId, _options.GroupInstanceId);
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask StepAsync(
        IReadOnlyCollection<string> topics, IRebalanceListener? listener, CancellationToken cancellation)
    {
        lock (_gate)
        {
            _lastPoll = _options.Time.Monotonic;
        }

        if (_membership.Failure is { } failure)
        {
            throw failure;
        }

        if (_membership.LostMembership)
        {
            await _partitions.RevokeAsync(_partitions.Owned, lost: true, listener, cancellation).ConfigureAwait(false);
            lock (_gate)
            {
                _membership.PartitionsReleased();
            }
        }

        if (_rebalance is { } rebalance)
        {
            if (!_rebalancing.IsCompleted)
            {
                return;
            }

            await FinishAsync(rebalance, listener, cancellation).ConfigureAwait(false);
        }

        // The topics of a pattern change with the metadata, which each member gets at another time.
        if (_membership.State == MemberState.Stable
            && (!topics.SequenceEqual(_joinedTopics) || PartitionsChanged(topics)))
        {
            lock (_gate)
            {
                _membership.RequestRejoin();
            }
        }

        if (_membership.State == MemberState.Unjoined
            && _rebalance is null
            && (topics.Count > 0 || _membership.MemberId.Length > 0)
            && _options.Time.Monotonic >= _notBefore)
        {
            await RevokeBeforeJoinAsync(topics, listener, cancellation).ConfigureAwait(false);
            _rebalance = new Rebalance(_options, _coordinator, _metadata, _membership, _gate);
            _joinedTopics = [.. topics];
            _rebalancing = RunAsync(_rebalance, _joinedTopics);
        }

        KafkaException? refusal;
        lock (_gate)
        {
            refusal = _membership.TakeRefusal();
        }

        if (refusal is not null)
        {
            throw refusal;
        }
    }

    /// <inheritdoc/>
    public void RequestRebalance()
    {
        lock (_gate)
        {
            if (_membership.State == MemberState.Stable)
            {
                _membership.RequestRejoin();
            }
        }
    }

    /// <inheritdoc/>
    public void LeaveUntilNextPoll()
    {
        lock (_gate)
        {
            _mustLeave = true;
        }
    }

    public ValueTask DisposeAsync() => CloseAsync(CancellationToken.None);

    /// <summary>
    /// Leaves the group, so that the partitions are reassigned immediately. A static member does not leave (KIP-345).
    /// </summary>
    public async ValueTask CloseAsync(CancellationToken cancellation)
    {
        bool isJoining = !_rebalancing.IsCompleted;
        await _closing.CancelAsync().ConfigureAwait(false);
        // Polls report what an assignor throws; it does not prevent closing.
        await OwnThreadTime.LeaveAfter(_rebalancing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await OwnThreadTime.LeaveAfter(_heartbeats).ConfigureAwait(false);
        // A broker processes the requests of a connection in order, so LeaveGroup must not follow a pending JoinGroup.
        ConnectionPurpose purpose = isJoining ? ConnectionPurpose.DuringJoin : ConnectionPurpose.Coordination;
        await LeaveAsync("the consumer is being closed", purpose, cancellation).ConfigureAwait(false);
        _closing.Dispose();
    }

    private async Task RunAsync(Rebalance rebalance, IReadOnlyCollection<string> topics)
    {
        // Do not delay the poll.
        await CallerContext.SwitchToThreadPool();
        try
        {
            IReadOnlyCollection<TopicPartition> owned = _options.IsCooperative ? _partitions.Owned : _lastAssigned;
            await rebalance.RunAsync(topics, owned, _lastGeneration, _closing.Token).ConfigureAwait(false);
            if (rebalance.Assigned is not null)
            {
                _heartbeats = HeartbeatLoopAsync(rebalance.Generation, _heartbeats);
            }
        }
        catch (Exception error) when (error is KafkaException || _closing.IsCancellationRequested)
        {
            lock (_gate)
            {
                if (error is KafkaException known)
                {
                    ErrorCode code = known.IsRetriable ? ErrorCode.NetworkException : known.ErrorCode;
                    // A lost JoinGroup and a lost SyncGroup are handled alike: the member rejoins.
                    _ = _membership.State == MemberState.Syncing
                        ? _membership.OnSyncResponse(code, known.Message)
                        : _membership.OnJoinError(code, known.Message);
                }
            }

            _coordinator.Forget();
        }

        _wake();
    }

    private async ValueTask FinishAsync(
        Rebalance rebalance, IRebalanceListener? listener, CancellationToken cancellation)
    {
        try
        {
            // RunAsync has passed expected errors to the membership; awaiting it here surfaces those of an assignor.
            await _rebalancing.ConfigureAwait(false);
        }
        catch
        {
            // The member joins again: the assignor may have failed because of something that passes.
            GiveUpRebalance();
            lock (_gate)
            {
                _membership.RequestRejoin();
            }

            throw;
        }

        // A member that has left or was removed since does not own what it was assigned.
        if (rebalance.Assigned is not { } assigned || rebalance.Generation != _membership.Generation)
        {
            GiveUpRebalance();
            return;
        }

        _failures = 0;
        _leaderCounts = rebalance.LeaderCounts;
        _leaderRacks = rebalance.LeaderRacks;
        _lastAssigned = assigned;
        _lastGeneration = rebalance.Generation;
        _metadata.Track(assigned.Select(partition => partition.Topic));
        rebalance.Assignor?.OnAssigned(rebalance.Assignment!, Metadata);
        // In the eager protocol nothing is owned at this point, so nothing is revoked and the whole assignment is new.
        List<TopicPartition> revoked = [.. _partitions.Owned.Except(assigned)];
        await _partitions.RevokeAsync(revoked, lost: false, listener, cancellation).ConfigureAwait(false);
        // Clear it only after the revocation, so that the next poll continues if this one was cancelled before.
        _rebalance = null;
        await _partitions.AssignAsync(assigned, listener, cancellation).ConfigureAwait(false);
        if (revoked.Count > 0)
        {
            // The revoked partitions have no owner yet; another rebalance assigns them (KIP-429).
            lock (_gate)
            {
                _membership.RequestRejoin();
            }
        }
    }

    private void GiveUpRebalance()
    {
        _rebalance = null;
        // No delay after the first failure: a new member's first JoinGroup only returns its id, and a member that was
        // removed should rejoin quickly.
        _failures++;
        _notBefore = _options.Time.Monotonic
            + (_failures == 1 ? TimeSpan.Zero : _backoff.Wait(_failures - 1, _options.Entropy));
    }

    // Before joining, the eager protocol revokes all partitions, the cooperative one only those of unsubscribed topics.
    private async ValueTask RevokeBeforeJoinAsync(
        IReadOnlyCollection<string> topics, IRebalanceListener? listener, CancellationToken cancellation)
    {
        List<TopicPartition> revoked = [.. _partitions.Owned.Where(
            partition => !_options.IsCooperative || !topics.Contains(partition.Topic))];
        await _partitions.RevokeAsync(revoked, lost: false, listener, cancellation).ConfigureAwait(false);
    }

    private bool PartitionsChanged(IReadOnlyCollection<string> topics)
    {
        if (_leaderCounts is null)
        {
            return false;
        }

        ClusterSnapshot cluster = _metadata.Current;
        Dictionary<string, int> now = Rebalance.PartitionCounts(cluster, _leaderCounts.Keys.Union(topics));
        if (now.Any(pair => _leaderCounts.GetValueOrDefault(pair.Key) != pair.Value))
        {
            return true;
        }

        bool isNew = cluster != _compared;
        _compared = cluster;
        return isNew && _leaderRacks?.HaveChanged(cluster) == true;
    }

    // Runs on the library's own threads, those of the timers and of the coordinator's connection.
    private async Task HeartbeatLoopAsync(int generation, Task previous)
    {
        TimeProvider time = OwnThreadTime.For(_options.Time);
        await previous.ConfigureAwait(false);
        try
        {
            while (true)
            {
                await Task.Delay(_options.HeartbeatInterval, time, _closing.Token).ConfigureAwait(false);
                MonotonicTime lastPoll;
                bool mustLeave;
                lock (_gate)
                {
                    // Until the next poll joins again, the member must not be removed, however long that takes.
                    if (_membership.State is not (MemberState.Stable or MemberState.Unjoined)
                        || _membership.Generation != generation)
                    {
                        return;
                    }

                    (lastPoll, mustLeave, _mustLeave) = (_lastPoll, _mustLeave, false);
                }

                if (mustLeave || _options.Time.Monotonic - lastPoll > _options.PollIntervalMax)
                {
                    if (!mustLeave)
                    {
                        _options.Raise(ClientEvent.PollIntervalExceeded(_options.GroupId!, _options.PollIntervalMax));
                    }

                    await LeaveAsync(
                        "max.poll.interval.ms was exceeded", ConnectionPurpose.Coordination, _closing.Token)
                        .ConfigureAwait(false);
                    return;
                }

                await SendHeartbeatAsync(generation).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The consumer is closing.
        }
    }

    private async Task SendHeartbeatAsync(int generation)
    {
        HeartbeatRequest request = new()
        {
            GroupId = _options.GroupId!,
            GenerationId = generation,
            MemberId = _membership.MemberId,
            GroupInstanceId = _options.GroupInstanceId,
        };
        ErrorCode error;
        try
        {
            KafkaConnection connection = await _coordinator.ConnectAsync(_closing.Token).ConfigureAwait(false);
            HeartbeatResponse response = await connection
                .SendAsync<HeartbeatResponse>(request, inline: true, cancellation: _closing.Token)
                .ConfigureAwait(false);
            error = (ErrorCode)response.ErrorCode;
        }
        catch (KafkaException failure)
        {
            error = GroupRules.IsRefusal(failure.ErrorCode) ? failure.ErrorCode : ErrorCode.NetworkException;
        }

        GroupReaction reaction;
        lock (_gate)
        {
            reaction = _membership.OnHeartbeatResponse(error, generation);
        }

        if (reaction == GroupReaction.FindCoordinator)
        {
            _coordinator.Forget();
        }
        else if (reaction != GroupReaction.Proceed)
        {
            _wake();
        }
    }

    private async Task LeaveAsync(string reason, ConnectionPurpose purpose, CancellationToken cancellation)
    {
        string memberId = _membership.MemberId;
        lock (_gate)
        {
            _membership.OnLeft();
        }

        if (memberId.Length == 0 || _options.GroupInstanceId is not null)
        {
            return;
        }

        using LeaveLimit limit = new(_options.HeartbeatInterval, _options.Time, cancellation);
        try
        {
            KafkaConnection connection = await _coordinator.ConnectAsync(limit.Token, purpose).ConfigureAwait(false);
            LeaveGroupRequest request = new() { GroupId = _options.GroupId! };
            if (connection.Versions.Pick(ApiKey.LeaveGroup) >= 3)
            {
                request.Members.Add(new LeaveGroupRequest.MemberIdentity { MemberId = memberId, Reason = reason });
            }
            else
            {
                request.MemberId = memberId;
            }

            await connection.SendAsync<LeaveGroupResponse>(request, cancellation: limit.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            // The coordinator removes the member after the session timeout.
        }
    }
}
