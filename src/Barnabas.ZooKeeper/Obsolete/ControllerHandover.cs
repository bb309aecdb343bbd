namespace Barnabas.ZooKeeper;

public static partial class ControllerHandover
{
    [Obsolete("Use ReleaseInSteps, whose multis each fit into a request.")]
    public static List<ZnodeOperation> Release(ZnodeTree tree, TreeContents contents) =>
        [.. ReleaseInSteps(tree, contents).SelectMany(static multi => multi)];
}
