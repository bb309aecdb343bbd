using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

/// <summary>Compares the entities of a tree with those of an image.</summary>
public static class EntityChanges
{
    /// <summary>
    /// The records that give an image the configurations, quotas, credentials, ACLs and tokens of the tree. What is
    /// malformed is added to <paramref name="problems"/> and stays in the image as it is, except for what a malformed
    /// znode may have revoked.
    /// </summary>
    /// <param name="paths">The entities to look at, which must have been read into the tree; null for all.</param>
    public static List<IRecordMessage> ToImage(
        ZnodeTree tree,
        MetadataImage image,
        PasswordEncoder passwords,
        IEnumerable<string>? paths,
        ICollection<ZnodeProblem> problems) =>
    [
        .. Compare(tree, image, paths, problems, EntityPaths.Canonical, path =>
                new EntityContent(path, tree, passwords).WithKnownItems(tree, passwords))
            .Where(static difference => !difference.IsUnknownInTree)
            .Select(static difference => difference.InTree?.Record ?? difference.InImage!.Removal),
    ];

    /// <summary>The paths of the entities that records change, which must be read before they are written.</summary>
    public static SortedSet<string> PathsOf(IEnumerable<IRecordMessage> records, MetadataImage image) =>
        new(records.Select(record => EntityItem.Of(record, image)?.Path).OfType<string>(), StringComparer.Ordinal);

    /// <summary>The differences, ordered by path. Items that ZooKeeper has no place for are left out.</summary>
    internal static List<EntityDifference> Between(
        ZnodeTree tree,
        MetadataImage image,
        PasswordEncoder passwords,
        IEnumerable<string>? paths,
        ICollection<ZnodeProblem> problems) =>
        Compare(tree, image, paths, problems, static path => path, path => new EntityContent(path, tree, passwords));

    /// <param name="entityOf">The entity that a znode stands for. Of several znodes, the latest counts.</param>
    private static List<EntityDifference> Compare(
        ZnodeTree tree,
        MetadataImage image,
        IEnumerable<string>? paths,
        ICollection<ZnodeProblem> problems,
        Func<string, string> entityOf,
        Func<string, EntityContent> read)
    {
        bool HasData(string path) => tree.Find(path)?.Data is { Length: > 0 };

        ILookup<string, string> znodes = (paths ?? EntityPaths.In(tree)).ToLookup(entityOf, StringComparer.Ordinal);
        SortedSet<string> wanted = new(znodes.Select(static group => group.Key), StringComparer.Ordinal);
        ILookup<string, EntityItem> inImage = EntityItem.In(image, paths is null ? null : wanted)
            .Where(static item => item.Path is not null)
            .ToLookup(static item => item.Path!, StringComparer.Ordinal);
        wanted.UnionWith(inImage.Select(static group => group.Key));
        List<EntityDifference> differences = [];
        foreach (string path in wanted)
        {
            EntityContent content =
                read(znodes[path].Prepend(path).Where(HasData).MaxBy(znode => tree.Find(znode)!.Mzxid) ?? path);
            content.Problems.ForEach(problems.Add);
            foreach (EntityItem item in inImage[path])
            {
                EntityItem? stored = content.Items.GetValueOrDefault(item.Key);
                if (stored?.Value != item.Value)
                {
                    differences.Add(new(path, stored, item) { IsUnknownInTree = content.IsUnknown(item) });
                }
            }

            HashSet<string> known = new(inImage[path].Select(static item => item.Key), StringComparer.Ordinal);
            differences.AddRange(content.Items.Values
                .Where(item => !known.Contains(item.Key))
                .Select(item => new EntityDifference(path, item, null)));
        }

        return differences;
    }
}
