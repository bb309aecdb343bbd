using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Puts announced ACLs, credentials and tokens in force before the metadata mailbox has read them. On the mailbox of
/// the <see cref="NoticeWatch"/>, which numbers the notices.
/// </summary>
/// <param name="allowsWithoutAcls"><c>allow.everyone.if.no.acl.found</c>.</param>
internal sealed class AnnouncedAccess(ClusterView cluster, PasswordEncoder passwords, bool allowsWithoutAcls)
{
    private readonly SortedDictionary<string, long> _unread = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, long> _entities = new(StringComparer.Ordinal);
    private volatile string[] _named = [];
    private long _lastNumber;
    private long _enforcedNumber;

    /// <summary>Identifies the read that is under way; null if none is.</summary>
    private object? _read;

    /// <summary>All entities that the notices of a checked session have named. From any thread.</summary>
    public IEnumerable<string> Named => _named;

    public void Add(string notice, long number) => _unread[notice] = _lastNumber = number;

    /// <summary>The image has the notices up to this number. Later ones need another <see cref="Enforce"/>.</summary>
    public void Forget(long number)
    {
        foreach (SortedDictionary<string, long> paths in new[] { _unread, _entities })
        {
            paths.Where(entry => entry.Value <= number).ToList().ForEach(entry => paths.Remove(entry.Key));
        }

        (_read, _enforcedNumber, _named, cluster.AnnouncedImage) = (null, number, [], null);
    }

    /// <summary>Reads what is new. After a failure the next call tries again.</summary>
    /// <param name="isChecked">False if it may be another tree, so that only <see cref="Revocations"/> count.</param>
    public void Enforce(IZooKeeper tree, bool isChecked)
    {
        if (_read is not null || _enforcedNumber >= _lastNumber)
        {
            return;
        }

        (object read, long number) = (_read = new(), _lastNumber);
        ZnodeCalls.ForEach([.. _unread.Keys], (path, then) => tree.GetData(path, then), notices =>
        {
            if (_read == read)
            {
                notices.ForEach(OnNotice);
                bool areRead = !notices.Exists(ZnodeCalls.HasFailed);
                _named = isChecked ? [.. _entities.Keys] : _named;
                List<string> paths = [.. _entities.Keys.Where(ConcernsAccess)];
                ZnodeCalls.ForEach(paths, (path, then) => tree.GetData(path, then), entities =>
                {
                    if (_read == read)
                    {
                        bool isComplete = areRead && !entities.Exists(ZnodeCalls.HasFailed);
                        (_read, _enforcedNumber) = (null, isComplete ? number : _enforcedNumber);
                        Publish(entities.FindAll(static found => !ZnodeCalls.HasFailed(found)), isChecked);
                    }
                });
            }
        });
    }

    /// <summary>The session has ended, and with it a read.</summary>
    public void OnSessionEnded() => _read = null;

    private static bool ConcernsAccess(string entity) => EntityPaths.IsAcl(entity)
        || ZnodePaths.ParentOf(entity) is ZnodePaths.UserConfigs or ZnodePaths.Tokens;

    private void OnNotice(ZooKeeperResult found)
    {
        if (!ZnodeCalls.HasFailed(found)
            && _unread.Remove(found.Path, out long number)
            && found.IsOk
            && ChangeNotices.Decode(found.Path, found.Data).TryGet(out string? entity))
        {
            _entities[entity] = Math.Max(number, _entities.GetValueOrDefault(entity));
        }
    }

    /// <summary>Earlier changes stay, since an entity may be missing among those that could be read now.</summary>
    private void Publish(List<ZooKeeperResult> entities, bool isChecked)
    {
        ZnodeTree tree = new();
        entities.FindAll(static found => found.IsOk).ForEach(found => tree.Put(Znode.Of(found.Path, found)));
        MetadataImage image = cluster.AccessImage;
        List<IRecordMessage> records =
            EntityChanges.ToImage(tree, image, passwords, entities.Select(static found => found.Path), problems: []);
        if (!isChecked)
        {
            IEnumerable<(string, IRecordMessage)> differences =
                records.SelectMany(record => EntityChanges.PathsOf([record], image).Select(path => (path, record)));
            records = Revocations.Among(differences, image, allowsWithoutAcls).ConvertAll(static found => found.Record);
        }

        if (records.Count > 0)
        {
            MetadataDelta delta = new(image);
            records.ForEach(record => delta.Replay(record, offset: -1));
            cluster.AnnouncedImage = delta.Apply(image.Offset, epoch: 0, timestampMs: -1);
        }
    }
}
