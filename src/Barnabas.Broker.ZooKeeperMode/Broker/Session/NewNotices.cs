namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>What has happened in a folder of change notices between two listings.</summary>
/// <param name="Followed">The names of the notices to follow.</param>
/// <param name="Doubtful">Those with a number that the folder has just given out, but that an import may have.</param>
internal sealed record NewNotices(List<string> Followed, List<string> Doubtful)
{
    /// <summary>False if a notice that may be new is gone, or is not followed.</summary>
    public required bool IsComplete { get; init; }

    /// <summary>True if a notice may have been created and deleted in between.</summary>
    public required bool HasLost { get; init; }
}
