using System.Text.RegularExpressions;
using Barnabas.Kernel;
using Barnabas.Operations;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Carries out an unclean election that <c>why</c> has recommended, and compares its stated loss with the disks. Only
/// the records of a broker that is gone are excused; <see cref="WrittenTopic"/> requires all others.
/// </summary>
/// <param name="gone">A broker that cannot be started, although its disk still exists.</param>
internal sealed partial class AdvisedElection(OperatorSimulation run, ScriptedClient admin, SimulatedBroker? gone)
{
    private readonly Machines _machines = run.Machines;

    public void Run(Remedy step)
    {
        WrittenTopic topic = run.Users.Topics.Single(writtenTopic => writtenTopic.Name == step.Topic);
        if (run.Cluster.Newest(topic.Name, 0)!.HasLeader)
        {
            return;
        }

        _machines.Tell($"{topic.Name} gets an unclean election, which loses {step.Loses}");
        ILookup<SimulatedBroker, StoredBatch> logs = run.Volumes.ReadAll()
            .Where(entry => entry.Disk.Directories.ContainsKey(topic.Folder))
            .SelectMany(
                entry => StoredLog.Read(entry.Disk.Directories[topic.Folder]), (one, batch) => (one.Node, batch))
            .ToLookup(static entry => entry.Node, static entry => entry.batch);
        if (step.Nodes is [int chosen])
        {
            CheckLoss(step.Loses!, _machines[chosen], logs);
        }

        if (gone is not null)
        {
            topic.OnDestroyed(logs[gone].Except(logs.Where(log => log.Key != gone).SelectMany(static log => log)));
        }

        topic.OnLossAccepted();
        ElectLeadersRequest election = new() { ElectionType = 1, TimeoutMs = 4000 };
        election.TopicPartitions = [new() { Topic = topic.Name, Partitions = [0] }];
        SimulatedBroker asked = run.Cluster.Controller ?? run.Cluster.Brokers.First(static broker => broker.IsReady);
        ErrorCode? error = (ErrorCode?)admin.TryAsk<ElectLeadersResponse>(asked, election, 2)?
            .ReplicaElectionResults[0].PartitionResult[0].ErrorCode;
        _machines.Require(
            error is ErrorCode.None or ErrorCode.ElectionNotNeeded, () => $"the advised election fails with {error}");
        _machines.Await(() => run.Cluster.Newest(topic.Name, 0)!.HasLeader, "make the elected replica known");
        BrokerId leader = run.Cluster.Newest(topic.Name, 0)!.Leader;
        _machines.Require(
            error != ErrorCode.None || step.Nodes.All(id => id == leader.Value),
            () => $"broker {leader} was elected, and not the one that was announced");
    }

    [GeneratedRegex(@"ends at offset (\d+)")]
    private static partial Regex StatedEnd();

    [GeneratedRegex("lacks and brokers? (.*) may have")]
    private static partial Regex StatedHolders();

    private void CheckLoss(string loses, SimulatedBroker chosen, ILookup<SimulatedBroker, StoredBatch> logs)
    {
        long end = logs[chosen].LastOrDefault().End;
        _machines.Require(
            StatedEnd().Match(loses) is not { Success: true } stated || stated.Groups[1].Value == $"{end}",
            () => $"the log of broker {chosen.Id} ends at offset {end}");
        string holders = StatedHolders().Match(loses).Groups[1].Value;
        foreach (IGrouping<SimulatedBroker, StoredBatch> log in logs.Where(log => log.Last().End > end))
        {
            _machines.Require(
                loses.StartsWith("up to all", StringComparison.Ordinal)
                || holders.Contains($"{log.Key.Id}", StringComparison.Ordinal),
                () => $"the stated loss leaves out that broker {log.Key.Id} has more records");
        }
    }
}
