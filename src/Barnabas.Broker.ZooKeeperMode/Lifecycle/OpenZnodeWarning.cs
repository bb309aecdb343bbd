using Barnabas.Kernel;
using Barnabas.ZooKeeper;
using static Barnabas.ZooKeeper.ZnodeAcl;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Warns in each session if <c>zookeeper.set.acl</c> does not match the protection of the tree. It is no error, since
/// that is a step in adding or removing the protection.
/// </summary>
internal static class OpenZnodeWarning
{
    private static List<string> Folders =>
        [.. ZnodePaths.AccessFolders.Prepend(ZnodePaths.UserConfigs).SelectMany(WithParents).Distinct()];

    public static void Watch(ZooKeeperClient client, IMailbox mailbox, IBrokerEvents events)
    {
        if (client.Options is { Login: null, Tls: null })
        {
            return;
        }

        IZooKeeper tree = client.On(mailbox);
        long checkedSession = 0;
        client.Subscribe(mailbox, state =>
        {
            if (state.IsConnected && state.SessionId != checkedSession)
            {
                checkedSession = state.SessionId;
                if (IsOpen(client.Options.AclOf(ZnodePaths.UserConfigs)))
                {
                    tree.GetAcl(ZnodePaths.UserConfigs, WarnIfProtected);
                }
                else
                {
                    ZnodeCalls.ForEach(Folders, tree.GetAcl, found =>
                    {
                        WarnIfOpen(found);
                        WarnIfForeign(found);
                    });
                }
            }
        });

        void WarnIfOpen(List<ZooKeeperResult> folders)
        {
            if (folders.FindAll(static folder => folder.IsOk && IsOpen(folder.Acl)) is [_, ..] open)
            {
                events.ClusterImpaired("Despite zookeeper.set.acl=true, anybody who reaches ZooKeeper can change "
                    + $"{PathsOf(open)}. Check what is stored there, and protect the tree with "
                    + "Apache Kafka's zookeeper-security-migration");
            }
        }

        // Only the nodes have access to the folder of the users.
        void WarnIfForeign(List<ZooKeeperResult> folders)
        {
            if (folders.Find(static folder => folder.Path == ZnodePaths.UserConfigs) is { IsOk: true, Acl: var own }
                && !IsOpen(own)
                && folders.FindAll(folder => folder.IsOk && !IsOpen(folder.Acl) && !folder.Acl.Any(own.Contains))
                    is [_, ..] foreign)
            {
                events.ClusterImpaired($"In ZooKeeper, the owner of {PathsOf(foreign)} is not that of "
                    + $"{ZnodePaths.UserConfigs}, and may grant access to the cluster. If you do not know that owner, "
                    + "check what is stored there, and correct the ACLs as ZooKeeper's super user");
            }
        }

        void WarnIfProtected(ZooKeeperResult found)
        {
            if (found.IsOk && !IsOpen(found.Acl))
            {
                events.ClusterImpaired("ZooKeeper's tree is protected, but this node lacks zookeeper.set.acl=true. "
                    + "Anybody who reaches ZooKeeper can read and change the users, tokens and ACLs that it creates. "
                    + "Set the key, and protect those with Apache Kafka's zookeeper-security-migration");
            }
        }
    }

    private static string[] WithParents(string path) =>
        path == "/" ? [path] : [.. WithParents(ZnodePaths.ParentOf(path)), path];

    private static string PathsOf(List<ZooKeeperResult> folders) =>
        string.Join(", ", folders.Select(static folder => $"'{folder.Path}'"));
}
