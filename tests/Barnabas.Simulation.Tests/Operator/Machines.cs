using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

/// <summary>Starts and stops the nodes of a cluster, notices when one refuses to run, and keeps the story.</summary>
internal sealed class Machines(SimulatedWorld world, SimulatedCluster cluster, Findings findings)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>After this time a service manager kills a process that does not end.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(120);

    private readonly Dictionary<SimulatedBroker, string> _refusals = [];

    public IReadOnlyList<SimulatedBroker> All => cluster.Nodes;

    public IEnumerable<SimulatedBroker> Running => All.Where(static node => node.Node.IsRunning);

    public IEnumerable<SimulatedBroker> Down => All.Where(static node => !node.Node.IsRunning);

    public List<string> Story { get; } = [];

    public OperatorActs Done { get; private set; }

    /// <summary>Gets each step of the story.</summary>
    public Action<string>? Listener { get; init; }

    /// <summary>Gets the reason why a node does not start; true if it has removed the cause.</summary>
    public Func<SimulatedBroker, string, bool>? Remedy { get; set; }

    public SimulatedBroker this[int id] => All[id - 1];

    public void Tell(string step, OperatorActs act = OperatorActs.None)
    {
        Done |= act;
        Story.Add($"{TimeSpan.FromTicks(world.Now.Ticks).TotalSeconds:F3} s: {step}");
        Listener?.Invoke(step);
    }

    /// <summary>Why the last process of a node did not start or has ended by itself; otherwise null.</summary>
    public string? RefusalOf(SimulatedBroker node) => _refusals.GetValueOrDefault(node);

    /// <summary>Does nothing if the node runs.</summary>
    public void Start(SimulatedBroker node)
    {
        if (node.Node.IsRunning)
        {
            return;
        }

        Tell($"node {node.Id} is started");
        _refusals.Remove(node);
        try
        {
            node.Start();
        }
        catch (LogDirectoryException refusal)
        {
            node.Stop(SimulatedEnd.Kill);
            OnRefusal(node, refusal.Message);
            if (Remedy?.Invoke(node, refusal.Message) ?? false)
            {
                Start(node);
            }
        }
    }

    /// <summary>
    /// Starts a node, and kills it when it has made this many modifying calls to its disk, if that happens soon.
    /// </summary>
    public void StartAndCrash(SimulatedBroker node, int calls)
    {
        try
        {
            node.Node.Disk.CrashAfter(calls);
            Start(node);
            world.RunUntil(() => !node.Node.IsRunning || node.Failure is not null, TimeSpan.FromSeconds(2));
            node.Node.Disk.CrashAfter(null);
        }
        catch (SimulatedCrashException)
        {
            Tell($"node {node.Id} crashes after {calls} calls to its disk", OperatorActs.CrashAtStart);
            node.Stop(SimulatedEnd.Kill);
        }
    }

    /// <summary>SIGTERM. Does nothing if the node is down.</summary>
    public void Stop(SimulatedBroker node)
    {
        if (node.Node.IsRunning)
        {
            Tell($"node {node.Id} is stopped");
            Require(node.Close(StopTimeout), () => $"node {node.Id} does not stop within {StopTimeout}");
        }
    }

    /// <summary>kill -9. Does nothing if the node is down.</summary>
    public void Kill(SimulatedBroker node)
    {
        if (node.Node.IsRunning)
        {
            Tell($"node {node.Id} is killed");
            node.Stop(SimulatedEnd.Kill);
        }
    }

    public void Reboot(SimulatedBroker node)
    {
        Tell($"the machine of node {node.Id} is rebooted");
        node.Node.Disk.Reboot();
    }

    public void RunFor(TimeSpan time) => RunUntil(static () => false, time);

    /// <summary>False after the timeout. Throws <see cref="RunEndedException"/> if there is a finding.</summary>
    public bool RunUntil(Func<bool> condition, TimeSpan timeout)
    {
        MonotonicTime end = world.Now + timeout;
        while (!condition())
        {
            if (world.Now >= end)
            {
                return false;
            }

            world.RunFor(end - world.Now < LookInterval ? end - world.Now : LookInterval);
            while (Running.FirstOrDefault(static node => node.Failure is not null) is { } failed)
            {
                OnRefusal(failed, failed.Failure!);
                Require(failed.Close(StopTimeout), () => $"node {failed.Id} does not end within {StopTimeout}");
            }

            if (findings.All.Count > 0)
            {
                throw new RunEndedException();
            }
        }

        return true;
    }

    /// <summary>Runs until the condition holds; a timeout is a finding.</summary>
    public void Await(Func<bool> condition, string what) => Require(
        RunUntil(condition, SimulatedCluster.RecoversWithin),
        () => $"the cluster does not {what} within {SimulatedCluster.RecoversWithin}: {cluster.Describe()}");

    public void Require(bool condition, Func<string> otherwise)
    {
        if (!condition)
        {
            findings.Add(otherwise());
            throw new RunEndedException();
        }
    }

    private void OnRefusal(SimulatedBroker node, string reason)
    {
        Tell($"node {node.Id} refuses to run: {reason}");
        _refusals[node] = reason;
    }
}
