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
    private long _highestSeen = -1;
    private bool _wasRecreated;

    /// <summary>True if the folder was deleted and created again since the last listing.</summary>
    public bool IsRecreated(ZooKeeperResult listing) => _folderZxid != 0 && listing.Stat.Czxid != _folderZxid;

    /// <summary>Takes a listing of the folder, and returns the notices to follow.</summary>
    /// <param name="isComplete">False if a notice that may be new is gone, or is not followed.</param>
    public List<string> Advance(ZooKeeperResult listing, out bool isComplete)
    {
        // A folder that is created again counts from 0.
        (long first, HashSet<string> known) = listing.Stat.Czxid == _folderZxid ? (_next, _names) : (0, []);
        // Each creation and each deletion of a child has raised its parent's version.
        long next = ((long)listing.Stat.Cversion + listing.Stat.ChildCount) / 2;
        _wasRecreated |= IsRecreated(listing);

        // Apache Kafka follows only numbers above the highest that it has seen. In a folder that was created again,
        // a lower one may be imported. Otherwise it is new if the folder has just issued it: the highest was a copy.
        bool IsNew(long number) => number >= first && (number > _highestSeen || (!_wasRecreated && number < next));

        List<string> added = [.. listing.Children.Where(name => !known.Contains(name) && IsNew(NumberOf(name)))];
        isComplete = added.Count >= next - first && !IsRecreated(listing);
        _highestSeen = listing.Children.Select(NumberOf).Append(_highestSeen).Max();
        (_folderZxid, _next, _names) = (listing.Stat.Czxid, next, [.. listing.Children]);
        return added;
    }

    private static long NumberOf(string name) =>
        long.TryParse(name.AsSpan(name.LastIndexOf('_') + 1), CultureInfo.InvariantCulture, out long number)
            ? number
            : -1;
}
