using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// What the committed offsets of a topic nearly always have in common. They share one object, because there can be
/// millions of them.
/// </summary>
/// <param name="TopicId">The id of the topic; zero in records of old versions.</param>
/// <param name="ExpireTimestampMs">
/// Set by old clients that specify a retention time; otherwise expiration depends on the group.
/// </param>
/// <param name="TopicHint">
/// The id that the topic had at a commit in ZooKeeper mode. There the id of a live topic can change, so only a deletion
/// with this id makes the offset invalid; that the topic has another id now does not.
/// </param>
internal sealed record OffsetTerms(Uuid TopicId, long? ExpireTimestampMs, Uuid TopicHint = default)
{
    /// <param name="known">The terms of another offset of the topic, which are reused if they are the same.</param>
    public static OffsetTerms Of(Uuid topicId, long? expireTimestampMs, OffsetTerms? known, Uuid hint = default) =>
        known is not null
        && known.TopicId == topicId
        && known.ExpireTimestampMs == expireTimestampMs
        && known.TopicHint == hint
            ? known
            : new OffsetTerms(topicId, expireTimestampMs, hint);
}
