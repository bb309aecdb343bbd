using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The entities that an <see cref="EarlyReader"/> has read. They count only if the metadata mailbox turns out to be
/// blocked. ACLs, credentials and tokens are then laid over the image. The mailbox later applies all of them instead of
/// what the tree has by then, which may be from a backup or an export. From any thread.
/// </summary>
/// <param name="allowsWithoutAcls"><c>allow.everyone.if.no.acl.found</c>.</param>
internal sealed class EarlyReads(ClusterView cluster, PasswordEncoder passwords, bool allowsWithoutAcls)
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, MissedRead> _missed = new(StringComparer.Ordinal);
    private long _lastNumber;
    private volatile bool _isEnforced;

    public bool IsEnforced
    {
        get => _isEnforced;
        set
        {
            lock (_lock)
            {
                if (value != _isEnforced)
                {
                    _isEnforced = value;
                    Publish();
                }
            }
        }
    }

    /// <summary>Those that are not in the image yet.</summary>
    public List<EntityRead> Unapplied
    {
        get
        {
            lock (_lock)
            {
                return [.. _entries.Values.Where(static entry => !entry.IsApplied).Select(static entry => entry.Read!)];
            }
        }
    }

    /// <summary>The number of reads that are about to be sent.</summary>
    public long NextNumber() => Interlocked.Increment(ref _lastNumber);

    /// <summary>Called before early reads get their number, so that later reads of the mailbox are noted.</summary>
    public void Expect(IEnumerable<string> entities)
    {
        lock (_lock)
        {
            foreach (string entity in entities)
            {
                _entries.TryAdd(EntityPaths.Canonical(entity), new Entry(Read: null, Number: 0, IsApplied: true));
            }
        }
    }

    public void Add(IEnumerable<EntityRead> reads) => Update(reads, static (read, known) =>
        known.Number > read.Number || known.Read?.NoticeZxid >= read.NoticeZxid
            ? known
            : new Entry(read, read.Number, IsApplied: false));

    /// <summary>Returns what the mailbox must apply: a later read, or the first one after the same notice.</summary>
    /// <param name="isRequested">The read was not made only because of a notice.</param>
    public EntityRead Choose(EntityRead read, bool isRequested)
    {
        lock (_lock)
        {
            return _isEnforced
                && _entries.GetValueOrDefault(EntityPaths.Canonical(read.Found.Path))?.Read is { } known
                && (known.Number > read.Number || (!isRequested && known.NoticeZxid >= read.NoticeZxid))
                    ? known
                    : read;
        }
    }

    /// <summary>To be called after each change of the image's entities.</summary>
    public void OnApplied(IEnumerable<EntityRead> reads) => Update(reads, static (read, known) =>
        known.Number > read.Number
            ? known
            : new Entry(
                read with { NoticeZxid = Math.Max(read.NoticeZxid, known.Read?.NoticeZxid ?? 0) },
                read.Number,
                IsApplied: true));

    /// <summary>The image has got only the <see cref="Revocations"/> of a read that was made just now.</summary>
    public void OnRevoked(IEnumerable<string> entities)
    {
        lock (_lock)
        {
            foreach (string entity in entities.Select(EntityPaths.Canonical).Where(_entries.ContainsKey))
            {
                _entries[entity] = new Entry(Read: null, NextNumber(), IsApplied: true);
            }

            Publish();
        }
    }

    /// <summary>
    /// Enforces only the <see cref="Revocations"/> of entities that missed notices may have named. Those of other
    /// entities stay, whatever the tree has now.
    /// </summary>
    public void AddMissed(ZnodeTree entities, Func<string, bool> isAffected, long number)
    {
        lock (_lock)
        {
            _missed.Keys.Where(isAffected).ToList().ForEach(path => _missed.Remove(path));
            foreach ((string path, _) in Differences(entities, WithUnapplied(cluster.Image), paths: null))
            {
                if (ConcernsAccess(path) && isAffected(path))
                {
                    _missed[path] = new MissedRead(entities.Find(path), number);
                }
            }

            Publish();
        }
    }

    public void ForgetMissed()
    {
        lock (_lock)
        {
            _missed.Clear();
            Publish();
        }
    }

    /// <summary>Forgets all other entities.</summary>
    public void Retain(IEnumerable<string> entities)
    {
        lock (_lock)
        {
            _entries.Keys.Except(entities.Select(EntityPaths.Canonical)).ToList().ForEach(key => _entries.Remove(key));
            Publish();
        }
    }

    private static bool ConcernsAccess(string entity) => EntityPaths.IsAcl(entity)
        || ZnodePaths.ParentOf(entity) is ZnodePaths.UserConfigs or ZnodePaths.Tokens;

    private void Update(IEnumerable<EntityRead> reads, Func<EntityRead, Entry, Entry> next)
    {
        lock (_lock)
        {
            foreach (EntityRead read in _entries.Count == 0 ? [] : reads)
            {
                string entity = EntityPaths.Canonical(read.Found.Path);
                if (_entries.TryGetValue(entity, out Entry? known))
                {
                    _entries[entity] = next(read, known);
                }
            }

            Publish();
        }
    }

    private void Publish()
    {
        if (!_isEnforced)
        {
            cluster.AnnouncedImage = null;
            return;
        }

        MetadataImage applied = cluster.Image;
        MetadataImage image = WithUnapplied(applied);
        _missed.Keys.Where(path => _entries.GetValueOrDefault(path)?.Number > _missed[path].Number).ToList()
            .ForEach(path => _missed.Remove(path));
        List<string> paths = [.. _missed.Keys];
        if (paths.Count > 0)
        {
            ZnodeTree tree = new();
            paths.Select(path => _missed[path].Znode).OfType<Znode>().ToList().ForEach(znode => tree.Put(znode));
            image = With(image, [.. Revocations.Among(Differences(tree, image, paths), image, allowsWithoutAcls)
                .Select(static found => found.Record)]);
        }

        cluster.AnnouncedImage = ReferenceEquals(image, applied) ? null : image;
    }

    private MetadataImage WithUnapplied(MetadataImage image)
    {
        List<EntityRead> reads = Unapplied.FindAll(static read => ConcernsAccess(read.Found.Path));
        return reads.Count == 0
            ? image
            : With(image, EntityChanges.ToImage(
                EntityRead.TreeOf(reads), image, passwords, EntityRead.PathsOf(reads), problems: []));
    }

    private IEnumerable<(string Path, IRecordMessage Record)> Differences(
        ZnodeTree tree, MetadataImage image, List<string>? paths) =>
        EntityChanges.ToImage(tree, image, passwords, paths, problems: [])
            .SelectMany(record => EntityChanges.PathsOf([record], image).Select(path => (path, record)));

    private static MetadataImage With(MetadataImage image, List<IRecordMessage> records)
    {
        if (records.Count == 0)
        {
            return image;
        }

        MetadataDelta delta = new(image);
        records.ForEach(record => delta.Replay(record, offset: -1));
        return delta.Apply(image.Offset, epoch: 0, timestampMs: -1);
    }

    /// <param name="Read">Null if there is none that could be applied again.</param>
    private sealed record Entry(EntityRead? Read, long Number, bool IsApplied);

    /// <param name="Znode">Null if it was absent.</param>
    private sealed record MissedRead(Znode? Znode, long Number);
}
