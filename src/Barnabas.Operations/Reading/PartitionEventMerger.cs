using Step = Barnabas.Protocol.DescribeClusterResponse.ChangedPartition;

namespace Barnabas.Operations;

/// <summary>
/// Merges reports about partitions by partition epoch. Times and subjects do not identify a change: a broker that
/// catches up reports it later, and in one event with the changes of other partitions.
/// </summary>
internal static class PartitionEventMerger
{
    private const int NamesMax = 5;

    /// <summary>Keeps the first report of each change, the oldest first.</summary>
    public static IEnumerable<NodeEvent> Merge(IEnumerable<(NodeEvent Event, List<Step> Partitions)> reports)
    {
        Dictionary<(string What, string Topic, int Partition), List<Change>> known = [];
        foreach ((NodeEvent report, List<Step> partitions) in reports.OrderBy(static item => item.Event.Time))
        {
            string what = report.Text.Split(':')[0];
            List<Step> unseen = [];
            foreach (Step step in partitions)
            {
                if (!known.TryGetValue((what, step.Topic, step.Partition), out List<Change>? changes))
                {
                    known[(what, step.Topic, step.Partition)] = changes = [];
                }

                if (changes.FindLast(change => change.Matches(step, report.Reporter)) is { } same)
                {
                    same.Reporters.Add(report.Reporter);
                    continue;
                }

                changes.Add(new Change(step, [report.Reporter]));
                unseen.Add(step);
            }

            if (unseen.Count > 0)
            {
                yield return report with
                {
                    Subject = unseen.Count == partitions.Count ? report.Subject : NamesOf(unseen),
                    Caveat = unseen.Exists(static step => step.FirstEpoch < step.LastEpoch)
                        ? $"broker {report.Reporter} saw several changes at once, so details may be wrong"
                        : null,
                };
            }
        }
    }

    private static string NamesOf(List<Step> steps) =>
        string.Join(", ", steps.Take(NamesMax).Select(static step => $"{step.Topic}-{step.Partition}"))
        + (steps.Count > NamesMax ? $" and {steps.Count - NamesMax} more partitions" : "");

    private sealed record Change(Step Epochs, List<int> Reporters)
    {
        /// <summary>A broker reports a change once. If it repeats an epoch, the topic was created again.</summary>
        public bool Matches(Step step, int reporter) =>
            step.FirstEpoch <= Epochs.LastEpoch && Epochs.FirstEpoch <= step.LastEpoch && !Reporters.Contains(reporter);
    }
}
