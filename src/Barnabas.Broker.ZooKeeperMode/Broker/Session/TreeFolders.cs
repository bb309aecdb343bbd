using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Creates Kafka's folders at the beginning of a session. Those of ACLs and tokens must neither open a protected tree
/// nor keep brokers without a login from reading an open one. The folder of the users shows which kind it is.
/// </summary>
/// <param name="used">See <see cref="TreeSession.UsedFolders"/>.</param>
/// <param name="done">Gets the first failure, or null.</param>
internal sealed class TreeFolders(
    IZooKeeper tree, ZooKeeperOptions options, IReadOnlyList<string> used, Action<ZooKeeperResult?> done)
{
    private bool SetsAcl => !ZnodeAcl.IsOpen(options.AclOf(ZnodePaths.UserConfigs));

    public void Create()
    {
        if (SetsAcl || used.Count > 0)
        {
            tree.GetAcl(ZnodePaths.UserConfigs, OnUsers);
        }
        else
        {
            Ensure([]);
        }
    }

    private void OnUsers(ZooKeeperResult users)
    {
        bool isOpen = users.Error == ZooKeeperError.NoNode ? !SetsAcl : users.IsOk && ZnodeAcl.IsOpen(users.Acl);
        if (ZnodeCalls.LacksConnection(users))
        {
            done(users);
        }
        else if (!isOpen)
        {
            // Unused folders are reserved too.
            Ensure(SetsAcl ? ZnodePaths.AccessFolders : []);
        }
        else if (SetsAcl && used.Contains(ZnodePaths.Tokens))
        {
            CreateReadableTokens();
        }
        else
        {
            Ensure(used);
        }
    }

    /// <summary>That shows only the ids of the tokens, as their notices do.</summary>
    private void CreateReadableTokens()
    {
        ZnodeOperation create = ZnodeOperation.Create(ZnodePaths.Tokens, null) with { Acl = ZnodeAcl.WorldReadable };
        tree.EnsurePath(ZnodePaths.ParentOf(ZnodePaths.Tokens), static _ => { });
        tree.Multi([create], result =>
        {
            if (ZnodeCalls.LacksConnection(result))
            {
                done(result);
            }
            else
            {
                Ensure(used);
            }
        });
    }

    private void Ensure(IReadOnlyList<string> accessFolders)
    {
        string[] paths = [.. ZnodePaths.Persistent, .. accessFolders];
        ZooKeeperResult? failure = null;
        int pending = paths.Length;
        foreach (string path in paths)
        {
            tree.EnsurePath(path, result =>
            {
                bool isNeeded = ZnodePaths.Persistent.Contains(path) || (SetsAcl && used.Contains(path));
                failure ??= result.IsOk || (result.Error == ZooKeeperError.NoAuth && !isNeeded) ? null : result;
                if (--pending == 0)
                {
                    done(failure);
                }
            });
        }
    }
}
