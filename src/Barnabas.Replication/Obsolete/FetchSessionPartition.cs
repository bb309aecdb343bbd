using Barnabas.Kernel;

namespace Barnabas.Replication;

public sealed partial class FetchSessionPartition
{
    [Obsolete("Use SentHighWatermark.")]
    public Offset ToldHighWatermark => SentHighWatermark;

    [Obsolete("Use SentLogStartOffset.")]
    public Offset ToldLogStartOffset => SentLogStartOffset;

    [Obsolete("Use UpdateRequest.")]
    public void Ask(
        Offset fetchOffset,
        int maxBytes,
        LeaderEpoch currentLeaderEpoch,
        LeaderEpoch lastFetchedEpoch,
        Offset followerLogStart) =>
        UpdateRequest(fetchOffset, maxBytes, currentLeaderEpoch, lastFetchedEpoch, followerLogStart);

    [Obsolete("Use MustRespond.")]
    public bool MustTell(bool hasNews, bool hasError, Offset highWatermark, Offset logStartOffset) =>
        MustRespond(hasNews, hasError, highWatermark, logStartOffset);
}
