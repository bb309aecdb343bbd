using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Lays ACLs, credentials and tokens that an <see cref="AnnouncedReader"/> has read over the image, until the metadata
/// mailbox has read them too. For each entity the later read counts. From any thread.
/// </summary>
/// <param name="allowsWithoutAcls"><c>allow.everyone.if.no.acl.found</c>.</param>
internal sealed class AnnouncedAccess(ClusterView cluster, PasswordEncoder passwords, bool allowsWithoutAcls)
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private long _reads;

    public static bool Concerns(string entity) => EntityPaths.IsAcl(entity)
        || ZnodePaths.ParentOf(entity) is ZnodePaths.UserConfigs or ZnodePaths.Tokens;

    /// <summary>The number of a read that is about to be sent.</summary>
    public long NextRead() => Interlocked.Increment(ref _reads);

    /// <param name="isChecked">False if it may be another tree, so that only <see cref="Revocations"/> count.</param>
    public void Add(IEnumerable<ZooKeeperResult> entities, long read, bool isChecked) =>
        Update(entities.Select(found => (found.Path, new Entry(read, found, isChecked))));

    /// <summary>To be called after each change of the image's entities, with those that were read for it.</summary>
    public void OnApplied(IEnumerable<string> entities, long read) =>
        Update(entities.Where(Concerns).Select(path => (path, new Entry(read, Found: null, IsChecked: true))));

    /// <summary>Forgets all other entities. No earlier read may be added afterwards.</summary>
    public void Retain(IEnumerable<string> entities)
    {
        lock (_lock)
        {
            _entries.Keys.Except(entities.Select(EntityPaths.Canonical)).ToList().ForEach(key => _entries.Remove(key));
            Update([]);
        }
    }

    private void Update(IEnumerable<(string Path, Entry Entry)> entries)
    {
        lock (_lock)
        {
            foreach ((string path, Entry entry) in entries)
            {
                string entity = EntityPaths.Canonical(path);
                _entries[entity] = _entries.GetValueOrDefault(entity) is { } known && known.Read > entry.Read
                    ? known
                    : entry;
            }

            MetadataImage image = cluster.Image;
            List<IRecordMessage> records = [.. Changes(image, isChecked: true), .. RevocationsOf(image)];
            cluster.AnnouncedImage = records.Count == 0 ? null : With(image, records);
        }
    }

    private static MetadataImage With(MetadataImage image, List<IRecordMessage> records)
    {
        MetadataDelta delta = new(image);
        records.ForEach(record => delta.Replay(record, offset: -1));
        return delta.Apply(image.Offset, epoch: 0, timestampMs: -1);
    }

    private IEnumerable<IRecordMessage> RevocationsOf(MetadataImage image)
    {
        List<(string, IRecordMessage)> differences =
        [
            .. Changes(image, isChecked: false)
                .SelectMany(record => EntityChanges.PathsOf([record], image).Select(path => (path, record))),
        ];
        return differences.Count == 0
            ? []
            : Revocations.Among(differences, image, allowsWithoutAcls).Select(static found => found.Record);
    }

    private List<IRecordMessage> Changes(MetadataImage image, bool isChecked)
    {
        List<ZooKeeperResult> entities = [.. _entries.Values
            .Where(entry => entry.IsChecked == isChecked)
            .Select(static entry => entry.Found)
            .OfType<ZooKeeperResult>()];
        ZnodeTree tree = new();
        entities.FindAll(static found => found.IsOk).ForEach(found => tree.Put(Znode.Of(found.Path, found)));
        return entities.Count == 0
            ? []
            : EntityChanges.ToImage(tree, image, passwords, entities.Select(static found => found.Path), problems: []);
    }

    /// <param name="Found">Null if the image has the result.</param>
    private sealed record Entry(long Read, ZooKeeperResult? Found, bool IsChecked);
}
