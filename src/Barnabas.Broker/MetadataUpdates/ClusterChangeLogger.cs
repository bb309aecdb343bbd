using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Reports to the operator which brokers came and went, and what that did to the partitions. A node that is alone has
/// nothing to report.
/// </summary>
/// <param name="reasons">Known to this node's controller; other nodes only know that a broker was fenced.</param>
/// <param name="uncleanElections">Counts them.</param>
internal sealed class ClusterChangeLogger(
    IBrokerEvents events, RecentEvents recent, FencingReasons reasons, Counter uncleanElections)
    : IMetadataSubscriber
{
    /// <summary>If more happened to brokers or to partitions at once, only this much is reported.</summary>
    private const int SentencesMax = 20;

    public void Apply(MetadataImage image, MetadataDelta delta)
    {
        if (delta.DeletedTopics.Count > 0)
        {
            recent.Forget([.. delta.DeletedTopics.Values.Select(static topic => topic.Name)]);
        }

        if (Math.Max(delta.Before.Brokers.Count, image.Brokers.Count) < 2)
        {
            return;
        }

        List<(string Sentence, bool IsAlarming)> ofBrokers = [];
        foreach (BrokerId broker in delta.ChangedBrokers)
        {
            foreach ((string Sentence, bool IsAlarming) news in Changes(delta.Before, image, broker))
            {
                ofBrokers.Add(news);
                recent.Add(new RecentEvent(RecentEvent.OfBroker, news.Sentence) { Broker = broker });
            }
        }

        Log(ofBrokers, "brokers");
        if (delta.ChangedTopics.Count > 0)
        {
            PartitionChangeLogger partitions = new(image, delta);
            Log(partitions.Sentences, "partitions");
            foreach (RecentEvent happened in partitions.Events)
            {
                recent.Add(happened);
            }

            uncleanElections.Add(delta.ChangedTopics.Values.Sum(static topic => topic.UncleanlyElected.Count));
        }
    }

    private void Log(IEnumerable<(string Sentence, bool IsAlarming)> news, string what)
    {
        int count = 0;
        foreach ((string sentence, bool isAlarming) in news)
        {
            if (++count > SentencesMax)
            {
                continue;
            }

            if (isAlarming)
            {
                events.ClusterImpaired(sentence);
            }
            else
            {
                events.ClusterChanged(sentence);
            }
        }

        if (count > SentencesMax)
        {
            events.ClusterChanged($"{count - SentencesMax} more changes of {what}");
        }
    }

    private IEnumerable<(string Sentence, bool IsAlarming)> Changes(
        MetadataImage before, MetadataImage after, BrokerId id)
    {
        before.TryGetBroker(id, out BrokerRegistration? old);
        if (!after.TryGetBroker(id, out BrokerRegistration? now))
        {
            yield return ($"Broker {id} was unregistered", false);
        }
        else if (old is null)
        {
            yield return ($"Broker {id} has registered", false);
        }
        else if (old.IncarnationId != now.IncarnationId)
        {
            yield return ($"Broker {id} was started again and has registered", false);
        }
        else if (now.Fenced && !old.Fenced)
        {
            yield return Fenced(now);
        }
        else if (now.InControlledShutdown && !old.InControlledShutdown)
        {
            yield return ($"Broker {id} is shutting down and hands over its leaderships", false);
        }

        if (now is { Fenced: false } && old is not { Fenced: false })
        {
            yield return ($"Broker {id} is unfenced and serves", false);
        }
    }

    private (string Sentence, bool IsAlarming) Fenced(BrokerRegistration broker)
    {
        BrokerFencing? fencing = reasons.Take(broker.Id);
        FencingReason? reason = fencing?.Reason
            ?? (broker.InControlledShutdown ? FencingReason.ControlledShutdown : null);
        string? why = reason switch
        {
            FencingReason.ProcessEnded => ": its connection was closed, and its listener refuses new ones",
            FencingReason.SessionExpired => ": no heartbeat for broker.session.timeout.ms",
            FencingReason.ControlledShutdown => ": it has shut down",
            FencingReason.Requested => ": it has asked for that",
            _ => "",
        };
        // Without a reason it may just as well have been stopped: a broker that led nothing is fenced at once.
        bool isAlarming = reason is FencingReason.ProcessEnded or FencingReason.SessionExpired;
        string delay = fencing is { Delay.Ticks: > 0 } held
            ? $". It was lost again and again, so it is taken back after {held.Delay.TotalSeconds:0} s at the earliest"
            : "";
        return ($"Broker {broker.Id} is fenced{why}{delay}", isAlarming);
    }
}
