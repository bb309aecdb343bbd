using System.Globalization;

using Barnabas.ZooKeeper;

namespace Barnabas.Broker;

/// <summary>
/// Distinguishes the new change notices of a folder from old ones, by the folder's next sequence number. Names do not
/// show that: a tool that copies the tree keeps them, and one that loads an export brings deleted ones back.
/// </summary>
internal sealed class NoticeCounter
{
    private HashSet<string> _names = [];
    private long _folderZxid;
    private long _next;
    private long _highestNext;

    /// <summary>True if the folder was deleted and created again since the last listing.</summary>
    public bool IsRecreated(ZooKeeperResult listing) => _folderZxid != 0 && listing.Stat.Czxid != _folderZxid;

    /// <summary>Takes a listing of the folder, and returns the notices that were added since the last.</summary>
    /// <param name="isComplete">False if some of them have been deleted already.</param>
    public List<string> Advance(ZooKeeperResult listing, out bool isComplete)
    {
        // A folder that is created again counts from 0.
        (long first, HashSet<string> known) = listing.Stat.Czxid == _folderZxid ? (_next, _names) : (0, []);
        // Each creation and each deletion of a child has raised its parent's version.
        long next = ((long)listing.Stat.Cversion + listing.Stat.ChildCount) / 2;
        bool IsCounted(string name) => NumberOf(name) >= first && NumberOf(name) < next;

        List<string> created = [.. listing.Children.Where(name => IsCounted(name) || !known.Contains(name))];
        isComplete = created.Count >= next - first;
        // Apache Kafka also follows a notice to which somebody has given a higher number by hand.
        created.RemoveAll(name => !IsCounted(name) && NumberOf(name) < _highestNext);
        (_folderZxid, _next, _highestNext) = (listing.Stat.Czxid, next, Math.Max(next, _highestNext));
        _names = [.. listing.Children];
        return created;
    }

    private static long NumberOf(string name) =>
        long.TryParse(name.AsSpan(name.LastIndexOf('_') + 1), CultureInfo.InvariantCulture, out long number)
            ? number
            : -1;
}
