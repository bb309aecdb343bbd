using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Sends the requests of <see cref="LogComparison"/>, one at a time to each broker. On the metadata mailbox.
/// </summary>
/// <param name="fetch">Sends a request to a broker; the callback gets null if there was no response.</param>
internal sealed class LogComparisons(Action<BrokerId, FetchRequest, Action<FetchResponse?>> fetch)
{
    private readonly SortedDictionary<BrokerId, Dictionary<TopicPartition, Entry>> _byBroker = [];
    private readonly HashSet<BrokerId> _inFlight = [];

    /// <summary>Returns the peers with what is known of their logs, and notes which have to be asked.</summary>
    /// <param name="epoch">The partition's. No log changes within it, unless its broker restarts.</param>
    public List<PeerReplica> Compare(TopicPartition id, LeaderEpoch epoch, UnopenedLog own, List<PeerReplica> peers)
    {
        foreach ((BrokerId broker, Dictionary<TopicPartition, Entry> entries) in _byBroker)
        {
            if (entries.TryGetValue(id, out Entry entry)
                && !(entry.Epoch == epoch
                    && peers.Exists(peer => peer.Broker == broker && peer.BrokerEpoch == entry.BrokerEpoch)))
            {
                entries.Remove(id);
            }
        }

        return peers.ConvertAll(peer =>
        {
            _byBroker.TryAdd(peer.Broker, []);
            Dictionary<TopicPartition, Entry> entries = _byBroker[peer.Broker];
            entries.TryAdd(id, new Entry(epoch, peer.BrokerEpoch, new LogComparison(own)));
            return peer with { Log = entries[id].Comparison.Result };
        });
    }

    public void Remove(TopicPartition id)
    {
        foreach (Dictionary<TopicPartition, Entry> entries in _byBroker.Values)
        {
            entries.Remove(id);
        }
    }

    public void SendRequests()
    {
        foreach ((BrokerId broker, Dictionary<TopicPartition, Entry> entries) in _byBroker)
        {
            if (entries.Count > 0 && _inFlight.Add(broker))
            {
                Dictionary<TopicPartition, LogComparison> requested =
                    entries.ToDictionary(static entry => entry.Key, static entry => entry.Value.Comparison);
                fetch(broker, RequestFor(requested), response => OnResponse(broker, requested, response));
            }
        }
    }

    private static FetchRequest RequestFor(Dictionary<TopicPartition, LogComparison> comparisons) => new()
    {
        ReplicaId = ReplicaPeers.DebuggingConsumer,
        MaxWaitMs = 0,
        Topics =
        [
            .. from entry in comparisons
               group entry.Value.NextRequest(entry.Key.Partition) by entry.Key.Topic into topic
               select new FetchRequest.FetchTopic { Topic = topic.Key, Partitions = [.. topic] },
        ],
    };

    private void OnResponse(
        BrokerId broker, Dictionary<TopicPartition, LogComparison> requested, FetchResponse? response)
    {
        _inFlight.Remove(broker);
        if (response is null)
        {
            requested.Values.ToList().ForEach(static comparison => comparison.OnResponse(null));
        }

        foreach (FetchResponse.FetchableTopicResponse topic in response?.Responses ?? [])
        {
            foreach (FetchResponse.PartitionData result in topic.Partitions)
            {
                requested.GetValueOrDefault(new TopicPartition(topic.Topic, result.PartitionIndex))?.OnResponse(result);
            }
        }
    }

    private readonly record struct Entry(LeaderEpoch Epoch, long BrokerEpoch, LogComparison Comparison);
}
