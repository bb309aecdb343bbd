using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Finds out from the change notices which entities must be read. What a session leaves unfinished is done in the next.
/// On the metadata mailbox.
/// </summary>
internal sealed class NoticeReader
{
    private readonly Dictionary<string, NoticeCounter> _counters = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _unlisted = new(ChangeNotices.Folders, StringComparer.Ordinal);
    private readonly SortedSet<string> _unread = new(StringComparer.Ordinal);
    private readonly HashSet<string> _doubtful = new(StringComparer.Ordinal);
    private readonly Action<WatchEvent> _watch;
    private readonly CopiedNotices _copied;

    /// <param name="whenDue">Called when <see cref="Read"/> may find something new.</param>
    public NoticeReader(TreeSession session, ZooKeeperProblems problems, Action whenDue)
    {
        _copied = new CopiedNotices(problems);
        _watch = changed =>
        {
            _unlisted.Add(changed.Path);
            whenDue();
        };
        session.Ended += () =>
        {
            _unlisted.UnionWith(ChangeNotices.Folders);
            _counters.Values.ToList().ForEach(static counter => counter.OnSessionEnded());
        };
    }

    /// <summary>
    /// Called when <see cref="ZnodePaths.ConfigChanges"/> was created again, before its notices are read. Those of an
    /// export cannot be distinguished from new ones then.
    /// </summary>
    public required Action ConfigFolderRecreated { get; init; }

    /// <summary>True until the logs are recovered, which is when Apache Kafka begins to read notices.</summary>
    public bool IsStarting { get; set; } = true;

    /// <summary>The paths of the unread entities that notices have named, with the zxid of the last one.</summary>
    public Dictionary<string, long> Announced { get; } = new(StringComparer.Ordinal);

    /// <summary>The caller clears it.</summary>
    public MissedNotices Missed { get; } = new();

    /// <summary>Makes the next read list and watch the folders, although no event has asked for it.</summary>
    public void RenewWatches() =>
        _unlisted.UnionWith(_counters.Keys.Where(folder => !_counters[folder].WasUnwatched));

    public void Announce(string entity, long zxid) =>
        Announced[entity] = Math.Max(zxid, Announced.GetValueOrDefault(entity));

    /// <summary>Removes entries of <see cref="Announced"/>, unless a later notice has named them meanwhile.</summary>
    public void OnRead(IEnumerable<KeyValuePair<string, long>> entities)
    {
        foreach ((string entity, long zxid) in entities)
        {
            if (Announced.GetValueOrDefault(entity) == zxid)
            {
                Announced.Remove(entity);
            }
        }
    }

    /// <summary>Reads all notices that were written before the call. One call at a time.</summary>
    /// <param name="done">Gets what has failed, if anything; the call must be repeated then.</param>
    public void Read(IZooKeeper tree, Action<ZooKeeperResult?> done) => tree.Sync(synced =>
    {
        ZooKeeperResult? failure = synced.IsOk ? null : synced;
        List<string> folders = [.. _unlisted];
        _unlisted.Clear();
        // A folder is created with the first ACL or token, and only this call watches an absent znode.
        folders.ForEach(folder => tree.Exists(folder, static _ => { }, _watch));
        ZnodeCalls.ForEach(folders, (folder, then) => tree.GetChildren(folder, then, _watch), listings =>
        {
            listings.ForEach(OnListed);
            ZnodeCalls.ForEach([.. _unread], (path, then) => tree.GetData(path, then), notices =>
            {
                notices.ForEach(OnNotice);
                failure ??= listings.Find(ZnodeCalls.HasFailed) ?? notices.Find(ZnodeCalls.HasFailed);
                SkipCopied(tree, listings, () => done(failure));
            });
        });
    });

    private void SkipCopied(IZooKeeper tree, List<ZooKeeperResult> listings, Action done) => ZnodeCalls.ForEach(
        [.. listings.Where(static listing => listing.IsOk).Select(static listing => listing.Path)],
        (folder, then) => _copied.Skip(tree, folder, _counters[folder], then),
        results =>
        {
            // The next read tries again.
            _unlisted.UnionWith(results.Exists(ZnodeCalls.HasFailed) ? ChangeNotices.Folders : []);
            done();
        });

    private void OnListed(ZooKeeperResult listing)
    {
        string folder = listing.Path;
        bool isFirst = _counters.TryAdd(folder, new NoticeCounter());
        if (ZnodeCalls.HasFailed(listing))
        {
            _unlisted.Add(folder);
            if (IsStarting)
            {
                Missed.AddIncomplete(folder);
            }

            return;
        }

        if (listing.IsOk)
        {
            if (folder == ZnodePaths.ConfigChanges && _counters[folder].IsRecreated(listing))
            {
                ConfigFolderRecreated();
            }

            if (IsStarting && _counters[folder].IsRecreated(listing))
            {
                (_counters[folder], isFirst) = (new NoticeCounter(), true);
            }

            NewNotices found = _counters[folder].Advance(listing);
            if (isFirst)
            {
                Missed.AddIncomplete(folder);
            }
            else
            {
                OnNewNotices(folder, found);
            }
        }
        else if (_counters[folder].WasUnwatched)
        {
            Missed.AddLost(folder);
        }
    }

    private void OnNewNotices(string folder, NewNotices found)
    {
        _unread.UnionWith(found.Followed.Concat(found.Doubtful).Select(name => ZnodePaths.Child(folder, name)));
        _doubtful.UnionWith(found.Doubtful.Select(name => ZnodePaths.Child(folder, name)));
        if (found.HasLost)
        {
            Missed.AddLost(folder);
        }
        else if (!found.IsComplete)
        {
            Missed.AddIncomplete(folder);
        }
    }

    /// <summary>One that names no entity is ignored, as in Apache Kafka.</summary>
    private void OnNotice(ZooKeeperResult found)
    {
        if (ZnodeCalls.HasFailed(found) && !IsStarting)
        {
            return;
        }

        _unread.Remove(found.Path);
        bool isDoubtful = _doubtful.Remove(found.Path);
        if (!found.IsOk)
        {
            Missed.AddLost(ZnodePaths.ParentOf(found.Path));
        }
        else if (ChangeNotices.Decode(found.Path, found.Data).TryGet(out string? entity))
        {
            if (isDoubtful)
            {
                Missed.AddDoubtful(entity);
            }
            else
            {
                Announce(entity, found.Stat.Czxid);
            }
        }
    }
}
