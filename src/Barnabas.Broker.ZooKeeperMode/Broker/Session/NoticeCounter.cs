using System.Globalization;

using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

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

    /// <summary>True if the folder's next notice would not be followed.</summary>
    public bool IsBehind => _next <= _highestSeen;

    /// <summary>How many numbers the folder must skip to pass the notices that were copied into it.</summary>
    public long Gap => _names.Select(name => NumberOf(name) - _next + 1).Append(0).Max();

    /// <summary>True if the folder was deleted and created again since the last listing.</summary>
    public bool IsRecreated(ZooKeeperResult listing) => _folderZxid != 0 && listing.Stat.Czxid != _folderZxid;

    /// <summary>True if the folder has existed, and a session has ended since its last listing.</summary>
    public bool WasUnwatched { get; private set; }

    public void OnSessionEnded() => WasUnwatched = _folderZxid != 0;

    /// <summary>Takes a listing of the folder.</summary>
    public NewNotices Advance(ZooKeeperResult listing)
    {
        // A folder that is created again counts from 0.
        (long first, HashSet<string> known) = listing.Stat.Czxid == _folderZxid ? (_next, _names) : (0, []);
        // Each creation and each deletion of a child has raised its parent's version.
        long next = ((long)listing.Stat.Cversion + listing.Stat.ChildCount) / 2;
        List<string> added = [.. listing.Children.Where(name => !known.Contains(name))];

        // As in Apache Kafka, only numbers above the highest are followed. A lower one may be imported.
        List<string> followed = added.FindAll(name => NumberOf(name) >= Math.Max(first, _highestSeen + 1));
        List<string> doubtful =
            added.FindAll(name => NumberOf(name) >= first && NumberOf(name) < Math.Min(next, _highestSeen + 1));
        NewNotices found = new(followed, doubtful)
        {
            IsComplete = followed.Count >= next - first && !IsRecreated(listing),
            HasLost = added.Count < next - first || (IsRecreated(listing) && WasUnwatched),
        };
        _highestSeen = listing.Children.Select(NumberOf).Append(_highestSeen).Max();
        (_folderZxid, _next, _names, WasUnwatched) = (listing.Stat.Czxid, next, [.. listing.Children], false);
        return found;
    }

    /// <summary>
    /// Takes a listing of a restored folder, whose own count has gone back. Apache Kafka's rule is all that is left.
    /// </summary>
    public NewNotices AdvanceRestored(ZooKeeperResult listing)
    {
        List<string> followed = listing.IsOk ? [.. listing.Children.Where(name => NumberOf(name) > _highestSeen)] : [];
        _highestSeen = followed.Select(NumberOf).Append(_highestSeen).Max();
        return new NewNotices(followed, Doubtful: []) { IsComplete = true, HasLost = false };
    }

    /// <summary>The sequence number of a notice; -1 if the name has none.</summary>
    public static long NumberOf(string name) =>
        long.TryParse(name.AsSpan(name.LastIndexOf('_') + 1), CultureInfo.InvariantCulture, out long number)
            ? number
            : -1;
}
