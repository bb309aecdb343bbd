using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The queues of operations for the share coordinators on other brokers. On the router's mailbox.</summary>
/// <param name="connections">
/// A request is for one group, and a connection carries one at a time. So the groups are spread over several.
/// </param>
/// <param name="routeAgain">Takes back operations that were not sent.</param>
internal sealed class RemoteShareCoordinators(
    IReadOnlyList<ShareStateSender> connections, Action<IReadOnlyList<RoutedShareOperation>> routeAgain)
{
    private readonly Dictionary<(BrokerId, int), ShareStateQueue> _queues = [];
    private readonly Queue<ShareStateQueue> _filled = new();

    public void Add(BrokerId broker, RoutedShareOperation operation)
    {
        int connection = GroupPartition.Of(operation.Key.GroupId, connections.Count);
        if (!_queues.TryGetValue((broker, connection), out ShareStateQueue? queue))
        {
            queue = new ShareStateQueue(broker, connections[connection], routeAgain);
            _queues.Add((broker, connection), queue);
        }

        if (queue.IsEmpty)
        {
            _filled.Enqueue(queue);
        }

        queue.Add(operation);
    }

    /// <summary>Sends what was added, where no request is in flight.</summary>
    public void Send()
    {
        while (_filled.TryDequeue(out ShareStateQueue? queue))
        {
            queue.Send();
        }
    }
}
