using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>Pipelined reads of which each may fail alone, unlike those of <see cref="TreeReader"/>.</summary>
internal static class ZnodeCalls
{
    public static bool HasFailed(ZooKeeperResult read) =>
        read.Error is not (ZooKeeperError.Ok or ZooKeeperError.NoNode);

    public static bool LacksConnection(ZooKeeperResult read) =>
        read.Error is ZooKeeperError.NotConnected or ZooKeeperError.SessionExpired or ZooKeeperError.Closed;

    /// <summary>Calls back with all results; within the call if there are no paths.</summary>
    public static void ForEach(
        List<string> paths, Action<string, Action<ZooKeeperResult>> call, Action<List<ZooKeeperResult>> done)
    {
        List<ZooKeeperResult> results = [];
        paths.ForEach(path => call(path, result =>
        {
            results.Add(result);
            if (results.Count == paths.Count)
            {
                done(results);
            }
        }));
        if (paths.Count == 0)
        {
            done(results);
        }
    }
}
