namespace Barnabas.ZooKeeper;

/// <summary>Runs multis one after the other.</summary>
public static class MultiSequence
{
    /// <summary>Calls back with the result of the first multi that fails, or with null when all have run.</summary>
    public static void Run(IZooKeeper client, IEnumerable<List<ZnodeOperation>> multis, Action<ZooKeeperResult?> done)
    {
        var waiting = new Queue<List<ZnodeOperation>>(multis);
        Next(null);

        void Next(ZooKeeperResult? last)
        {
            if (last is { IsOk: false })
            {
                done(last);
            }
            else if (waiting.TryDequeue(out List<ZnodeOperation>? multi))
            {
                client.Multi(multi, Next);
            }
            else
            {
                done(null);
            }
        }
    }
}
