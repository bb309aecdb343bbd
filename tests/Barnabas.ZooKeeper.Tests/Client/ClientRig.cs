using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Simulation;

namespace Barnabas.ZooKeeper.Tests;

/// <summary>An ensemble, and the processes of its clients.</summary>
internal abstract class ClientRig
{
    public abstract string Connect { get; }

    /// <summary>Starts a client. Unless <paramref name="waits"/> is false, it has a session on return.</summary>
    public TestClient Start(
        string chroot = "", Func<ZooKeeperOptions, ZooKeeperOptions>? change = null, bool waits = true)
    {
        ZooKeeperOptions options = new(ZooKeeperAddress.Parse(Connect + chroot));
        (NodeSeams seams, Action kill) = StartProcess();
        TestClient client = new(this, change?.Invoke(options) ?? options, seams, kill);
        Until(() => !waits || client.State.IsConnected, client);
        return client;
    }

    public void Until(Func<bool> condition, TestClient? client = null) =>
        Assert.True(Wait(condition), $"The condition was not met. {client?.State}");

    /// <summary>Stops all servers and starts them again.</summary>
    public abstract void Restart(bool losesData = false);

    protected abstract (NodeSeams Seams, Action Kill) StartProcess();

    protected abstract bool Wait(Func<bool> condition);
}

internal sealed class SimulatedRig : ClientRig
{
    public SimulatedRig(ulong seed = 1, int servers = 3, SimulatedWorldOptions? options = null)
    {
        World = new SimulatedWorld(seed, options);
        Ensemble = new SimulatedEnsemble(World, servers);
    }

    public SimulatedWorld World { get; }

    public SimulatedEnsemble Ensemble { get; }

    public override string Connect => Ensemble.Connect;

    public override void Restart(bool losesData = false)
    {
        for (int i = 0; i < Ensemble.Machines.Count; i++)
        {
            Ensemble.Stop(i);
        }

        if (losesData)
        {
            Ensemble.Store.LoseData();
        }

        Ensemble.Heal();
    }

    protected override (NodeSeams Seams, Action Kill) StartProcess()
    {
        SimulatedNode node = World.AddNode("client");
        return (node.Start(), () => node.Stop(SimulatedEnd.Kill));
    }

    protected override bool Wait(Func<bool> condition) => World.RunUntil(condition, TimeSpan.FromMinutes(2));
}

internal sealed class RealRig(RealZooKeeper server) : ClientRig, IDisposable
{
    private readonly List<PlatformSeams> _processes = [];
    private Exception? _fault;

    public override string Connect => server.Connect;

    public override void Restart(bool losesData = false) => server.Restart(losesData);

    public void Dispose()
    {
        _processes.ForEach(static process => process.Dispose());
        Assert.Null(_fault);
    }

    protected override (NodeSeams Seams, Action Kill) StartProcess()
    {
        var process = PlatformSeams.Create(new TransportOptions { Reactors = 1, OnFault = (_, e) => _fault = e });
        _processes.Add(process);
        return (process.Seams, Kill);

        void Kill()
        {
            _processes.Remove(process);
            process.Dispose();
        }
    }

    protected override bool Wait(Func<bool> condition) =>
        SpinWait.SpinUntil(() => condition() || _fault is not null, TimeSpan.FromMinutes(1)) && _fault is null;
}
