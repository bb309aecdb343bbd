using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Deletes old notices, which would otherwise pile up until nobody can list them. For the controller of the tree, a
/// broker or a quorum, and only from its mailbox.
/// </summary>
internal sealed class NoticePurge(
    IZooKeeper client, IMailbox mailbox, TimeProvider time, ZnodeOperation fence, Action<string> warn)
{
    private const int DeletionsPerMultiMax = 1_000;

    /// <summary>As in Apache Kafka. A broker that is cut off for longer misses the change, and warns.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan PurgeInterval = TimeSpan.FromMinutes(1);

    private ActionTimer? _timer;

    public void Start()
    {
        mailbox.Arm(_timer ??= new ActionTimer(Start), PurgeInterval);
        foreach (string folder in ChangeNotices.Folders.Add(ZnodePaths.IsrChanges))
        {
            client.GetChildren(folder, found =>
            {
                if (found.Error == ZooKeeperError.PacketTooLarge)
                {
                    warn($"The controller cannot delete the old notices in {found}");
                }

                FindOld([.. found.Children.Select(name => ZnodePaths.Child(folder, name))], 0, found.Children.Count);
            });
        }
    }

    public void Stop()
    {
        if (_timer is not null)
        {
            mailbox.Disarm(_timer);
        }
    }

    /// <summary>Notices are in the order of their creation: a binary search finds the first recent one.</summary>
    private void FindOld(string[] paths, int low, int high)
    {
        if (low == high)
        {
            DeleteAll(paths.AsMemory(0, low));
            return;
        }

        int middle = low + ((high - low) / 2);
        client.Exists(paths[middle], found =>
        {
            bool isOld = found.IsOk && time.UnixMilliseconds - found.Stat.Ctime > AgeMax.TotalMilliseconds;
            FindOld(paths, isOld ? middle + 1 : low, isOld ? high : middle);
        });
    }

    private void DeleteAll(Memory<string> paths)
    {
        int count = Math.Min(paths.Length, DeletionsPerMultiMax);
        if (count > 0)
        {
            Delete(paths[..count].ToArray(), () => DeleteAll(paths[count..]));
        }
    }

    /// <summary>Brokers of Apache Kafka delete notices too. What is left after a conflict goes the next time.</summary>
    private void Delete(string[] paths, Action then) => client.Multi(
        [fence, .. paths.Select(static path => ZnodeOperation.Delete(path, ZnodeStat.AnyVersion))],
        result =>
        {
            if (result.IsOk)
            {
                then();
            }
        });
}
