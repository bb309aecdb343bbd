using System.Globalization;

namespace Barnabas.Operations;

/// <summary>
/// Distinguishes the throttles of drain and balance from those of the operator. The marks are in the values themselves,
/// so any later run, on any machine and also against Apache Kafka, can remove what a killed one has left (I-122).
/// </summary>
/// <remarks>
/// A rate ends in the digits 9973. An entry <c>partition:broker</c> in the list of a topic is accompanied by the same
/// entry with a leading zero, which names the same replica or none.
/// </remarks>
internal static class OwnThrottles
{
    private const long RateStep = 10_000;
    private const long RateMark = 9_973;

    /// <summary>
    /// The rate of a broker during a run. One that the operator has set on this broker stays, because it could not be
    /// restored after a kill. Else it is the highest marked rate within the limit, unless a default is lower.
    /// </summary>
    public static long RateInForce(BrokerStatus broker, string key, long limit)
    {
        long own = ((limit - RateMark) / RateStep * RateStep) + RateMark;
        return broker.AllThrottles.FirstOrDefault(rate => rate.Key == key && !IsOwn(rate)) is not { } set ? own
            : set.IsInherited ? Math.Min(own, set.BytesPerSecond)
            : set.BytesPerSecond;
    }

    public static bool IsOwn(ThrottleRate rate) => !rate.IsInherited && rate.BytesPerSecond % RateStep == RateMark;

    /// <summary>The entries that throttle a replica; none if the operator's list does that already.</summary>
    public static IEnumerable<string> EntriesToAdd(IReadOnlyList<string> list, int partition, int broker)
    {
        string entry = $"{partition}:{broker}";
        return list.Contains("*") || (list.Contains(entry) && !list.Contains($"0{entry}")) ? [] : [entry, $"0{entry}"];
    }

    /// <summary>The marks in a list and the entries that they accompany, with their partitions.</summary>
    public static IEnumerable<(int Partition, string Entry)> EntriesIn(IEnumerable<string> list)
    {
        foreach (string mark in list)
        {
            if (mark.Split(':') is [['0', _, ..] digits, _]
                && int.TryParse(digits, CultureInfo.InvariantCulture, out int partition))
            {
                yield return (partition, mark);
                yield return (partition, mark[1..]);
            }
        }
    }

    public static bool HasAny(ClusterStatus cluster) => cluster.Topics.Any(HasAny)
        || cluster.Brokers.Any(static broker => broker.State == BrokerState.Up && broker.AllThrottles.Any(IsOwn));

    public static bool HasAny(TopicStatus topic) => PartitionsIn(topic).Count > 0;

    /// <summary>The partitions of a topic that a drain or balance has throttled.</summary>
    public static HashSet<int> PartitionsIn(TopicStatus topic) =>
        [.. EntriesIn(topic.ThrottledLeaders.Concat(topic.ThrottledFollowers)).Select(static own => own.Partition)];
}
