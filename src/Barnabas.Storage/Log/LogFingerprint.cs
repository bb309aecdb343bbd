using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// Changes with every append, truncation, roll, deletion of segments and new configuration of a log. Housekeeping skips
/// the logs whose fingerprint is the one for which it has finished its work.
/// </summary>
internal readonly struct LogFingerprint(PartitionLog log)
{
    private readonly long _appendedBytes = log.AppendedBytes;
    private readonly Offset _end = log.LogEndOffset;
    private readonly Segment[]? _segments = log.Contents.Segments.All;
    private readonly LogConfig? _config = log.Config;

    public bool Matches(PartitionLog now) =>
        _appendedBytes == now.AppendedBytes
        && _end == now.LogEndOffset
        && ReferenceEquals(_config, now.Config)
        && ReferenceEquals(_segments, now.Contents.Segments.All);
}
