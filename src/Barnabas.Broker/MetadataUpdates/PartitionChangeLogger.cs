using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Describes changes of leaders, in-sync replicas and reassignments: one sentence for all partitions to which the same
/// happened, so that the loss of a broker with thousands of partitions gives a few sentences.
/// </summary>
internal sealed class PartitionChangeLogger
{
    private readonly SortedDictionary<(Kind Kind, BrokerId Broker, BrokerId Before), PartitionNames> _changes = [];
    private readonly MetadataImage _before;

    /// <summary>In the order of their importance.</summary>
    private enum Kind
    {
        UncleanlyElected,
        Recovered,
        LeaderLost,
        LeaderChanged,
        LeftIsr,
        JoinedIsr,
        Reassigned,
        ReassignmentCancelled,
    }

    public PartitionChangeLogger(MetadataDelta delta)
    {
        _before = delta.Before;
        foreach (TopicDelta topic in delta.ChangedTopics.Values.Where(static topic => !topic.IsNew))
        {
            foreach ((int number, PartitionImage now) in topic.ChangedPartitions)
            {
                if (topic.Before.TryGetPartition(number, out PartitionImage? before))
                {
                    Compare(topic, number, before, now);
                }
            }
        }
    }

    /// <summary>The most important first; true for those that need attention.</summary>
    public IEnumerable<(string Sentence, bool IsAlarming)> Sentences => _changes.Select(static change =>
        (Describe(change.Key.Kind, change.Key.Broker, change.Key.Before, change.Value.ToString()),
            change.Key.Kind <= Kind.LeaderLost));

    private static string Describe(Kind kind, BrokerId broker, BrokerId before, string names) => kind switch
    {
        Kind.UncleanlyElected => $"Unclean election, which may have lost records: broker {broker}, which was not in "
            + $"sync, leads {names}",
        Kind.Recovered => $"Unclean election: no replica was known to be complete. Broker {broker} has the best log of "
            + $"those that reported, and leads {names}",
        Kind.LeaderLost => $"No leader for {names}, which broker {before} led",
        Kind.LeaderChanged when before == BrokerId.None => $"Broker {broker} leads {names}, which had no leader",
        Kind.LeaderChanged => $"Broker {broker} leads {names} in place of broker {before}",
        Kind.LeftIsr => $"Broker {broker} is no longer in sync for {names}",
        Kind.JoinedIsr => $"Broker {broker} is in sync for {names}",
        Kind.Reassigned => $"The reassignment of {names} is complete",
        _ => $"The reassignment of {names} was cancelled",
    };

    private void Compare(TopicDelta topic, int number, PartitionImage before, PartitionImage now)
    {
        if (topic.UncleanlyElected.Contains(number))
        {
            Kind kind = UncleanRecovery.IsPending(_before, before) ? Kind.Recovered : Kind.UncleanlyElected;
            Add(kind, now.Leader, BrokerId.None, topic.Name, number);
        }
        else if (now.Leader != before.Leader)
        {
            Add(now.HasLeader ? Kind.LeaderChanged : Kind.LeaderLost, now.Leader, before.Leader, topic.Name, number);
        }

        // Replicas that a reassignment has removed are not missed.
        Compare(before.Isr, now.Isr, now.Replicas, Kind.LeftIsr, topic.Name, number);
        Compare(now.Isr, before.Isr, now.Replicas, Kind.JoinedIsr, topic.Name, number);
        if (before.IsReassigning && !now.IsReassigning)
        {
            bool isComplete = before.Adding.All(now.Replicas.Contains) && !before.Removing.Any(now.Replicas.Contains);
            Add(
                isComplete ? Kind.Reassigned : Kind.ReassignmentCancelled,
                BrokerId.None,
                BrokerId.None,
                topic.Name,
                number);
        }
    }

    /// <summary>Adds the replicas that are in one of the sets only.</summary>
    private void Compare(
        ImmutableArray<BrokerId> one,
        ImmutableArray<BrokerId> other,
        ImmutableArray<BrokerId> replicas,
        Kind kind,
        string topic,
        int number)
    {
        foreach (BrokerId broker in one)
        {
            if (!other.Contains(broker) && replicas.Contains(broker))
            {
                Add(kind, broker, BrokerId.None, topic, number);
            }
        }
    }

    private void Add(Kind kind, BrokerId broker, BrokerId before, string topic, int number)
    {
        if (!_changes.TryGetValue((kind, broker, before), out PartitionNames? names))
        {
            _changes[(kind, broker, before)] = names = new PartitionNames();
        }

        names.Add(new TopicPartition(topic, number));
    }
}
