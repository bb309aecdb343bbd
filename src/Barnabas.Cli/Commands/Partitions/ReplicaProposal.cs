using System.Globalization;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>
/// Proposes replicas on chosen brokers: leaders go round the brokers, and the followers of a partition to other racks
/// first, each round of partitions with another shift.
/// </summary>
internal sealed class ReplicaProposal
{
    private readonly List<BrokerInfo> _brokers;
    private readonly bool _ignoresRacks;
    private readonly Random _random;

    public ReplicaProposal(
        IReadOnlyList<BrokerInfo> cluster, IReadOnlyList<int> chosen, bool ignoresRacks, Random random)
    {
        List<BrokerInfo> brokers = [];
        foreach (int id in chosen)
        {
            brokers.Add(cluster.FirstOrDefault(broker => broker.Id == id)
                ?? throw RunningBrokers.Unknown(id));
        }

        int racked = brokers.Count(static broker => broker.Rack is not null);
        if (!ignoresRacks && racked > 0 && racked < brokers.Count)
        {
            throw new CommandFailure(
                "Not all brokers have rack information. Add --disable-rack-aware in command line to make replica "
                + "assignment without rack information.");
        }

        _ignoresRacks = ignoresRacks || racked == 0;
        _random = random;
        // Neighbours are in different racks, so that leaders alternate between racks too.
        _brokers =
        [
            .. brokers.GroupBy(broker => _ignoresRacks ? null : broker.Rack)
                .SelectMany(static rack => rack.Select(static (broker, turn) => (broker, turn)))
                .OrderBy(static entry => entry.turn).Select(static entry => entry.broker),
        ];
    }

    public static IReadOnlyList<int> ParseBrokers(string text)
    {
        List<int> ids = [];
        foreach (string part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out int id))
            {
                throw new CommandFailure($"'{part}' in the broker list is no broker id");
            }

            if (ids.Contains(id))
            {
                throw new CommandFailure($"Broker list contains duplicate entries: {id}");
            }

            ids.Add(id);
        }

        return ids;
    }

    public IEnumerable<KeyValuePair<TopicPartition, IReadOnlyList<int>>> For(TopicDescription topic)
    {
        int start = _random.Next(_brokers.Count);
        int shift = _random.Next(_brokers.Count);
        for (int i = 0; i < topic.Partitions.Count; i++)
        {
            int count = topic.Partitions[i].Replicas.Count;
            if (count > _brokers.Count)
            {
                throw new CommandFailure(
                    $"Replication factor: {count} larger than available brokers: {_brokers.Count}.");
            }

            yield return KeyValuePair.Create(
                new TopicPartition(topic.Name, topic.Partitions[i].Index),
                Place((start + i) % _brokers.Count, shift + (i / _brokers.Count), count));
        }
    }

    private IReadOnlyList<int> Place(int leader, int shift, int count)
    {
        List<BrokerInfo> replicas = [_brokers[leader]];
        // In the first pass only brokers in racks that have no replica yet.
        for (int pass = 0; replicas.Count < count; pass++)
        {
            for (int i = 0; i < _brokers.Count - 1 && replicas.Count < count; i++)
            {
                BrokerInfo next = _brokers[(leader + 1 + ((shift + i) % (_brokers.Count - 1))) % _brokers.Count];
                bool isFresh = _ignoresRacks || pass > 0 || !replicas.Exists(other => other.Rack == next.Rack);
                if (isFresh && !replicas.Contains(next))
                {
                    replicas.Add(next);
                }
            }
        }

        return [.. replicas.Select(static broker => broker.Id)];
    }
}
