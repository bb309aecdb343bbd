using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Takes operations on share state to their coordinators, which it finds in the metadata, and retries them. It shares
/// the mailbox of the local coordinator; its public methods may be called from any thread.
/// </summary>
internal sealed class ShareStateRouter
{
    /// <summary>The maximum number of unfinished operations of this broker; further ones fail at once.</summary>
    private const int PendingMax = 200_000;

    /// <summary>A reactor executes at most this many operations itself.</summary>
    private const int ShortTurnMax = 64;

    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BackoffMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromMilliseconds(500);

    private readonly ClusterView _cluster;
    private readonly LocalShareCoordinator _local;
    private readonly RemoteShareCoordinators _remote;
    private readonly Action _createTopic;
    private readonly IMailbox _mailbox;
    private readonly (IMailbox Reactor, WorkItem Visit)[] _reactors;
    private readonly Action<RoutedShareOperation, ShareStateResult> _onResult;
    private readonly ActionItem _turn;
    private readonly ActionTimer _retry;
    private readonly Lock _lock = new();

    // The keys of those that wait for a retry, which later operations must not overtake.
    private readonly HashSet<SharePartitionKey> _blocked = [];
    private readonly Queue<RoutedShareOperation> _retries = new();
    private Queue<ShareStateOperation> _submitted = new();
    private Queue<ShareStateOperation> _taken = new();
    private int _pending;

    /// <param name="send">Sends requests to other brokers; their responses must arrive on the mailbox.</param>
    /// <param name="createTopic">Starts the creation of <c>__share_group_state</c>.</param>
    public ShareStateRouter(
        ClusterView cluster,
        LocalShareCoordinator local,
        IReadOnlyList<ShareStateSender> send,
        Action createTopic,
        IMailbox mailbox,
        IEnumerable<IMailbox> reactors)
    {
        _cluster = cluster;
        _local = local;
        _remote = new RemoteShareCoordinators(send, RouteAgain);
        _createTopic = createTopic;
        _mailbox = mailbox;
        _reactors = [.. reactors.Select(reactor => (reactor, (WorkItem)new ActionItem(Visit)))];
        _onResult = OnResult;
        _turn = new ActionItem(RouteSubmitted);
        _retry = new ActionTimer(Retry);
    }

    /// <summary>Submits an operation of this broker.</summary>
    public void Submit(
        ShareStateOperationKind kind,
        SharePartitionKey key,
        ShareStateUpdate arguments,
        Action<ShareStateResult> done) => Submit([new RoutedShareOperation(_onResult, kind, key, arguments, done)]);

    /// <summary>
    /// An operation that is no <see cref="RoutedShareOperation"/> is a request of another broker, and goes to
    /// the local coordinator once.
    /// </summary>
    public void Submit(ReadOnlySpan<ShareStateOperation> operations)
    {
        lock (_lock)
        {
            foreach (ShareStateOperation operation in operations)
            {
                _submitted.Enqueue(operation);
            }
        }

        foreach ((IMailbox reactor, WorkItem visit) in _reactors)
        {
            if (reactor.IsCurrent)
            {
                // After the other requests of the reactor's turn, whose writes then share the append.
                reactor.Post(visit);
                return;
            }
        }

        _mailbox.Post(_turn);
    }

    /// <summary>An attempt has ended.</summary>
    private void OnResult(RoutedShareOperation operation, ShareStateResult result)
    {
        if (result.Error == ErrorCode.UnknownTopicOrPartition && !IsKnown(operation.Key))
        {
            // The coordinator deletes the state of a deleted topic by itself.
            Finish(operation, operation.Kind == ShareStateOperationKind.Delete ? ShareStateResult.Success : result);
        }
        else if (ShareStateQueue.IsRetriable(result.Error)
            && !_local.IsStopped
            && _mailbox.Now - operation.Began < RetryTimeout)
        {
            Postpone(operation);
        }
        else
        {
            Finish(operation, result);
        }
    }

    /// <summary>On a reactor. Waking another thread, and being woken by it, costs more than a few writes.</summary>
    private void Visit()
    {
        if (_mailbox.TryEnter())
        {
            try
            {
                if (_submitted.Count <= ShortTurnMax && _local.Coordinator?.HasTimersDue(_mailbox.Now) != true)
                {
                    RouteSubmitted();
                    return;
                }
            }
            finally
            {
                _mailbox.Leave();
            }
        }

        _mailbox.Post(_turn);
    }

    private void RouteSubmitted()
    {
        lock (_lock)
        {
            // Not empty only if a callback has thrown.
            if (_taken.Count == 0)
            {
                (_taken, _submitted) = (_submitted, _taken);
            }
            else
            {
                _mailbox.Post(_turn);
            }
        }

        while (_taken.TryDequeue(out ShareStateOperation? operation))
        {
            if (operation is not RoutedShareOperation routed)
            {
                AddLocal(operation, _local.PartitionFor(operation.Key));
            }
            else if (++_pending > PendingMax)
            {
                Finish(routed, ShareStateResult.Failed(ErrorCode.CoordinatorNotAvailable));
            }
            else
            {
                routed.Began = _mailbox.Now;
                Route(routed);
            }
        }

        Flush();
    }

    private void Route(RoutedShareOperation operation)
    {
        MetadataImage image = _cluster.Image;
        if (!image.Topics.TryGet(InternalTopics.ShareGroupState, out TopicImage? topic))
        {
            if (_retries.Count == 0)
            {
                _createTopic();
            }

            operation.Complete(ShareStateResult.Failed(ErrorCode.CoordinatorNotAvailable));
            return;
        }

        int place = _local.PartitionFor(operation.Key);
        if ((_blocked.Count > 0 && _blocked.Contains(operation.Key))
            || !topic.TryGetPartition(place, out PartitionImage? partition)
            || partition.Leader.Value < 0)
        {
            operation.Complete(ShareStateResult.Failed(ErrorCode.CoordinatorNotAvailable));
        }
        else if (partition.Leader == _cluster.Self)
        {
            AddLocal(operation, place);
        }
        else
        {
            _remote.Add(partition.Leader, operation);
        }
    }

    private void AddLocal(ShareStateOperation operation, int place)
    {
        if (_local.Coordinator is { } coordinator)
        {
            coordinator.Add(place, operation);
        }
        else
        {
            operation.Complete(ShareStateResult.Failed(ErrorCode.NotCoordinator));
        }
    }

    private void RouteAgain(IReadOnlyList<RoutedShareOperation> operations)
    {
        foreach (RoutedShareOperation operation in operations)
        {
            Route(operation);
        }

        Flush();
    }

    private void Flush()
    {
        _remote.Send();
        _local.Coordinator?.Execute();
    }

    private void Postpone(RoutedShareOperation operation)
    {
        _retries.Enqueue(operation);
        _blocked.Add(operation.Key);
        if (!_retry.IsArmed)
        {
            TimeSpan backoff = (_mailbox.Now - operation.Began) / 4;
            _mailbox.Arm(_retry, new TimeSpan(Math.Clamp(backoff.Ticks, BackoffMin.Ticks, BackoffMax.Ticks)));
        }
    }

    private void Retry()
    {
        RoutedShareOperation[] due = [.. _retries];
        _retries.Clear();
        _blocked.Clear();
        RouteAgain(due);
    }

    private void Finish(RoutedShareOperation operation, ShareStateResult result)
    {
        _pending--;
        operation.Done(result);
    }

    private bool IsKnown(SharePartitionKey key) =>
        _cluster.Image.FindPartition(new TopicIdPartition(key.TopicId, key.Partition)) is not null;
}
