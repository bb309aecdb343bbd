namespace Barnabas.Storage;

/// <summary>
/// A log whose files have been recovered, but which is not open yet: retention, compaction and checkpoints do not see
/// it. See <see cref="LogDirectory.Recover"/>.
/// </summary>
public sealed class RecoveredLog
{
    internal RecoveredLog(LogIdentity identity, LogOpening opening, OpenedLog contents)
    {
        Identity = identity;
        Opening = opening;
        Contents = contents;
    }

    internal LogIdentity Identity { get; }

    internal LogOpening Opening { get; }

    internal OpenedLog Contents { get; }
}
