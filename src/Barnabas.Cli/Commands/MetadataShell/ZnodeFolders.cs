using System.Text;
using Barnabas.ZooKeeper;

namespace Barnabas.Cli;

/// <summary>The tree in ZooKeeper as folders, which are read when they are visited.</summary>
internal static class ZnodeFolders
{
    public static MetadataNode Root(ZooKeeperLink link) => MetadataNode.Folder(() => ReadChildren(link, "/"));

    private static List<(string Name, MetadataNode Node)> ReadChildren(ZooKeeperLink link, string parent)
    {
        IReadOnlyList<string> names =
            Checked(link.Wait<ZooKeeperResult>(done => link.Calls.GetChildren(parent, done))).Children;
        List<ZooKeeperResult> children = [];
        foreach (string name in names)
        {
            link.Calls.GetData(ZnodePath.Child(parent, name), children.Add);
        }

        // Calls end in order.
        link.Wait<ZooKeeperResult>(done => link.Calls.Exists(parent, done));
        return
        [
            .. names.Zip(children, (name, child) => (Name: name, Result: Checked(child)))
                .Where(static child => child.Result.Error != ZooKeeperError.NoNode)
                .Select(child => (child.Name, NodeOf(link, child.Result))),
        ];
    }

    private static MetadataNode NodeOf(ZooKeeperLink link, ZooKeeperResult znode)
    {
        string? text = znode.Error == ZooKeeperError.NoAuth ? "(the ACL of this znode denies access)"
            : znode.Data is { Length: > 0 } data ? Encoding.UTF8.GetString(data)
            : null;
        return text is not null && znode.Stat.ChildCount == 0
            ? MetadataNode.File(text)
            : MetadataNode.Folder(() => ReadChildren(link, znode.Path), text);
    }

    private static ZooKeeperResult Checked(ZooKeeperResult result) =>
        result.Error is ZooKeeperError.Ok or ZooKeeperError.NoNode or ZooKeeperError.NoAuth
            ? result
            : throw new CommandFailure($"{result}.");
}
