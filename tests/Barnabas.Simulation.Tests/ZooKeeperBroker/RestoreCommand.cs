using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Simulation.Tests;

/// <summary>What the commands of <c>barnabas zookeeper</c> do.</summary>
internal static class RestoreCommand
{
    public static void Mark(SimulatedWorld world, EnsembleStore store)
    {
        Assert.True(world.RunUntil(() => store.Children(ZnodePaths.BrokerIds).Count == 0, TimeSpan.FromMinutes(1)));
        Assert.All(Plan(world, store), multi => Assert.True(store.Write(0, multi)[^1].IsOk));
    }

    public static List<List<ZnodeOperation>> Plan(SimulatedWorld world, EnsembleStore store)
    {
        ZnodeTree tree = store.ToTree();
        TreeContents contents = TreeContents.Of(tree, new PasswordEncoder(new(), world.Random));
        return RestoreMark.Plan(tree, contents, store.Time!.UnixMilliseconds);
    }

    /// <summary><c>resume-retention --force</c>.</summary>
    public static void Resume(SimulatedWorld world, EnsembleStore store, long clockErrorMs = 0)
    {
        ZnodeOperation request = ZnodeOperation.SetData(ZnodePaths.RetentionPaused, [], ZnodeStat.AnyVersion);
        Assert.True(store.Write(0, [request])[^1].IsOk);
        world.RunFor(TimeSpan.FromSeconds(2));
        ZnodeTree tree = store.ToTree();
        TreeContents contents = TreeContents.Of(tree, new PasswordEncoder(new(), world.Random));
        long now = store.Time!.UnixMilliseconds + clockErrorMs;
        Assert.True(store.Write(0, Resumption.Plan(tree, contents, now))[^1].IsOk);
        world.RunFor(TimeSpan.FromSeconds(3));
    }
}
