namespace Barnabas.Coordination;

/// <summary>Matches patterns of a group against the names of all topics.</summary>
internal sealed class TopicPatternJob(
    TopicPatterns owner, string groupId, IReadOnlyCollection<string> patterns, ICoordinatorTopics topics, long nowMs)
    : CoordinatorJob
{
    public string GroupId { get; } = groupId;

    /// <summary>See <see cref="RequestContext.SeesTopic"/>.</summary>
    public Func<string, bool>? SeesTopic { get; init; }

    public Dictionary<string, ResolvedPattern> Result { get; } = new(StringComparer.Ordinal);

    public override void Compute()
    {
        IReadOnlyList<string> names = topics.Names(out long version);
        foreach (string pattern in patterns)
        {
            var compiled = new TopicPattern(pattern);
            IEnumerable<string> matches =
                names.Where(name => compiled.Matches(name) && SeesTopic?.Invoke(name) != false);
            Result.Add(pattern, new ResolvedPattern([.. matches], version, nowMs));
        }
    }

    public override CoordinatorResult Finish(Exception? failure, CoordinatorTime now) =>
        owner.Finish(this, failure, now);
}
