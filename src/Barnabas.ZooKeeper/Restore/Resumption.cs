using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>
/// The operator has resumed retention, and so confirmed the assignments of the tree (I-78). The partition of a log that
/// the tree did not assign then can get other records under the same topic id, offsets and leader epochs.
/// </summary>
/// <param name="Name">Identifies it, also across restores and exports. It implies no order.</param>
/// <param name="GivingUp">The brokers whose unassigned logs the operator has been shown, and does without.</param>
public sealed record Resumption(string Name, long Zxid, ImmutableArray<BrokerId> GivingUp)
{
    /// <summary>A broker that misses more takes the oldest remaining one for the first.</summary>
    private const int KeptMax = 16;

    /// <summary>Keeps the znode below ZooKeeper's limit, even with the longest names.</summary>
    private const int MovingMax = 2000;

    /// <summary>The subtrees that this class needs.</summary>
    public static ImmutableArray<string> Paths { get; } = [ZnodePaths.Resumptions, ZnodePaths.Controller];

    /// <summary>The partitions that were being reassigned; null if that is unknown.</summary>
    private HashSet<string>? Moving { get; init; }

    /// <summary>Oldest first. A malformed one gives nothing up.</summary>
    public static List<Resumption> In(ZnodeTree tree) =>
    [
        .. from path in tree.ChildPaths(ZnodePaths.Resumptions)
           let znode = tree.Find(path)!
           orderby znode.Czxid
           let empty = new Resumption(ZnodePaths.NameOf(path), znode.Czxid, [])
           select ZnodeJson.Decode(path, znode.Data, empty.With).Value ?? empty,
    ];

    /// <summary>Then the tree is only a copy of the metadata, and may lag.</summary>
    public static bool IsUnderQuorum(ZnodeTree tree) =>
        ControllerZnode.Decode(tree.Find(ZnodePaths.Controller)?.Data).Value is { IsKRaft: true };

    /// <summary>One multi, which fails with <see cref="ZooKeeperError.NoNode"/> if the pause has ended.</summary>
    /// <param name="tree">Also has the <see cref="ZnodePaths.RestoreReports"/> that the operator was shown.</param>
    public static List<ZnodeOperation> Plan(ZnodeTree tree, TreeContents contents, long unixMilliseconds)
    {
        ZnodeOperation resume = ZnodeOperation.Delete(ZnodePaths.RetentionPaused, ZnodeStat.AnyVersion);
        if (IsUnderQuorum(tree))
        {
            return [resume];
        }

        byte[] data = Encode(tree, contents);
        return
        [
            resume,
            tree.Contains(ZnodePaths.Resumptions)
                ? ZnodeOperation.SetData(ZnodePaths.Resumptions, [], ZnodeStat.AnyVersion)
                : ZnodeOperation.Create(ZnodePaths.Resumptions, []),
            ZnodeOperation.Create(PathOf(unixMilliseconds.ToString(CultureInfo.InvariantCulture)), data),
            .. In(tree).SkipLast(KeptMax - 1)
                .Select(static old => ZnodeOperation.Delete(PathOf(old.Name), ZnodeStat.AnyVersion)),
        ];
    }

    /// <summary>The tree does not show when the reassignment of a single partition has begun.</summary>
    public bool MayHaveBeenMoving(TopicPartition id) => Moving?.Contains($"{id}") != false;

    private static string PathOf(string name) => ZnodePaths.Child(ZnodePaths.Resumptions, name);

    private static byte[] Encode(ZnodeTree tree, TreeContents contents) => ZnodeJson.Encode(json =>
    {
        json.WriteNumber("version", 1);
        json.WriteBrokers("giving_up", [.. RestoreFindings.WithUnservedLogs(tree, contents)]);
        List<string> moving =
        [
            .. from topic in contents.Topics.Values
               from partition in topic.Partitions.Index()
               where !partition.Item.Adding.IsEmpty
               select $"{new TopicPartition(topic.Name, partition.Index)}",
        ];
        if (moving.Count <= MovingMax)
        {
            json.WriteStartArray("moving");
            moving.ForEach(json.WriteStringValue);
            json.WriteEndArray();
        }
    });

    private Resumption With(JsonElement json) => this with
    {
        GivingUp = json.Brokers("giving_up"),
        Moving = json.Has("moving") ? [.. json.Items("moving").Select(static item => item.AsText("moving"))] : null,
    };
}
