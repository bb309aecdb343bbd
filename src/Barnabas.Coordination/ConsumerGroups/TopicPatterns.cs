using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Finds the topics that match the regular expressions of a group's members, on another thread. New expressions are
/// matched immediately. The others are matched again when there are new topics, but not more often than every
/// <see cref="RefreshPauseMs"/>, and at the latest after <see cref="GroupCoordinatorOptions.PatternRefreshInterval"/>.
/// </summary>
internal sealed class TopicPatterns(
    GroupDirectory groups,
    ICoordinatorTopics topics,
    GroupCoordinatorOptions options,
    GroupEpochs epochs,
    ICoordinatorEvents events,
    Action<CoordinatorJob> start)
{
    private const int RefreshPauseMs = 10_000;

    /// <summary>
    /// The maximum length of a new pattern, because it is compiled while other groups wait. There is room for a list of
    /// a hundred topics.
    /// </summary>
    internal const int LengthMax = 8_192;

    private readonly HashSet<string> _resolving = new(StringComparer.Ordinal);

    // There may be new topics since the previous coordinator matched the patterns.
    private long _lastChange = topics.Version;

    public void OnTopicsChanged() => _lastChange = topics.Version;

    public bool IsResolving(ConsumerGroup group) => _resolving.Contains(group.Id);

    /// <summary>Null if the member's pattern is valid.</summary>
    public static GroupRefusal? Check(MemberChange change)
    {
        string pattern = change.After.Pattern;
        if (pattern.Length == 0 || change.Group.PatternSubscribers.Of(pattern) > 0)
        {
            return null;
        }

        if (pattern.Length > LengthMax)
        {
            return new GroupRefusal(
                ErrorCode.InvalidRegularExpression,
                $"SubscribedTopicRegex has {pattern.Length} characters, which is more than {LengthMax}.");
        }

        try
        {
            _ = new TopicPattern(pattern);
            return null;
        }
        catch (PatternSyntaxException problem)
        {
            return new GroupRefusal(
                ErrorCode.InvalidRegularExpression,
                $"SubscribedTopicRegex `{pattern}` is not a valid regular expression: {problem.Message}.");
        }
    }

    /// <summary>
    /// Returns true if this changes the topics of the member. The topics of a new pattern are not known yet.
    /// </summary>
    public static bool Update(MemberChange change, List<CoordinatorRecord> records)
    {
        (string before, string after) = (change.Before.Pattern, change.After.Pattern);
        if (before == after)
        {
            return false;
        }

        if (before.Length > 0 && change.Group.PatternSubscribers.Of(before) == 1)
        {
            records.Add(ConsumerGroupRecords.PatternTombstone(change.Group.Id, before));
        }

        return after.Length == 0 || change.Group.Patterns.ContainsKey(after);
    }

    /// <summary>Starts matching if any of the patterns are due.</summary>
    /// <param name="patterns">The patterns of the group's members.</param>
    /// <param name="seesTopic">See <see cref="RequestContext.SeesTopic"/>.</param>
    public void Refresh(
        ConsumerGroup group, IReadOnlyCollection<string> patterns, Func<string, bool>? seesTopic, CoordinatorTime now)
    {
        if (patterns.Count == 0 || IsResolving(group))
        {
            return;
        }

        List<string> due = [.. patterns.Where(pattern => IsDue(group, pattern, now.UnixMilliseconds))];
        if (due.Count > 0)
        {
            _resolving.Add(group.Id);
            start(new TopicPatternJob(this, group.Id, due, topics, now.UnixMilliseconds) { SeesTopic = seesTopic });
        }
    }

    internal CoordinatorResult Finish(TopicPatternJob job, Exception? failure, CoordinatorTime now)
    {
        _resolving.Remove(job.GroupId);
        if (failure is not null)
        {
            events.GroupJobFailed(job.GroupId, "matching patterns with topics", failure);
            return CoordinatorResult.Nothing;
        }

        if (!groups.TryFind(job.GroupId, out ConsumerGroup? group))
        {
            return CoordinatorResult.Nothing;
        }

        var records = new List<CoordinatorRecord>();
        (HashSet<string> subscribed, HashSet<string> used) = group.SubscriptionAfter([], coming: null, job.Result);
        bool isChanged = false;
        foreach ((string pattern, ResolvedPattern resolved) in job.Result)
        {
            if (used.Contains(pattern))
            {
                records.Add(ConsumerGroupRecords.Pattern(group.Id, pattern, resolved));
                // The first match is a change even if it is empty: the member may have had topics before.
                isChanged |= !group.Patterns.TryGetValue(pattern, out ResolvedPattern? before)
                    || !resolved.Topics.SequenceEqual(before.Topics);
            }
        }

        if (isChanged)
        {
            epochs.Raise(group, subscribed, "patterns match other topics", records, now);
        }

        return CoordinatorResult.Write(records);
    }

    private bool IsDue(ConsumerGroup group, string pattern, long nowMs)
    {
        if (!group.Patterns.TryGetValue(pattern, out ResolvedPattern? resolved))
        {
            return true;
        }

        long age = nowMs - resolved.TimestampMs;
        // Negative if the clock was set back, or that of the previous coordinator was ahead.
        return age < 0
            || (age > RefreshPauseMs && resolved.Version < _lastChange)
            || age > options.PatternRefreshInterval.TotalMilliseconds;
    }
}
