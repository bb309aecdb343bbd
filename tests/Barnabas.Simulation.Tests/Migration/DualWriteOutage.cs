using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// All brokers lose power during dual write, and one in ZooKeeper mode returns with an earlier or an empty disk. The
/// others have all records, so none may be lost (I-49).
/// </summary>
internal sealed class DualWriteOutage(MigratingBrokers brokers, MigratingQuorum quorum, Action<string>? listener)
{
    private readonly SimulatedRandom _random = quorum.World.Random.Split();

    /// <summary>Begins and ends with a whole cluster.</summary>
    /// <param name="losesDisk">False if records are deleted, which an earlier disk may rightly bring back.</param>
    public void Strike(bool losesDisk)
    {
        Dictionary<SimulatedBroker, SimulatedSnapshot?[]> earlier = brokers.All.ToDictionary(
            static broker => broker,
            static broker => broker.Directories.Select(broker.Node.Disk.TakeSnapshot).ToArray());
        RunFor(seconds: 3);
        brokers.AwaitWhole("the snapshots");
        listener?.Invoke("all brokers lose power");
        brokers.All.ForEach(static broker => broker.Stop(SimulatedEnd.PowerLoss));
        RunFor(seconds: 15);

        // Most harm is done by a broker that the quorum has left as the last in-sync replica.
        quorum.Ask(MigrationAction.Status);
        SimulatedBroker? victim = brokers.With(BrokerFile.Migrating)
            .Where(broker =>
                losesDisk
                    && !Partitions().Any(partition => partition.Replicas is [var only] && only.Value == broker.Id))
            .MaxBy(broker => Partitions().Count(partition => partition.Isr is [var last] && last.Value == broker.Id));
        bool isEmptied = victim is not null && _random.OneIn(2);
        foreach ((int index, string path) in (victim?.Directories ?? []).Index())
        {
            listener?.Invoke($"{path} of node {victim!.Id} is {(isEmptied ? "empty" : "from an earlier time")}");
            victim!.Node.Disk.Restore(path, isEmptied ? SimulatedSnapshot.Empty : earlier[victim][index]);
        }

        foreach (SimulatedBroker broker in brokers.All.OrderBy(_ => _random.Next(100)).ToList())
        {
            broker.Start();
            RunFor(seconds: 3);
        }

        if (isEmptied)
        {
            GiveUpDisk();
        }

        brokers.AwaitWhole("the power failure");
    }

    /// <summary>The broker cannot know that its disk is gone for good. The operator lets all report first.</summary>
    private void GiveUpDisk()
    {
        quorum.Until(() => brokers.All.TrueForAll(static broker => broker.IsReady));
        quorum.World.RunFor(TimeSpan.FromSeconds(10));
        quorum.Ask<ElectLeadersResponse>(
            new ElectLeadersRequest { ElectionType = 1, TopicPartitions = null }, 2, static told => told.ErrorCode);
    }

    private void RunFor(int seconds) =>
        quorum.World.RunFor(_random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(seconds)));

    private IEnumerable<PartitionImage> Partitions() => quorum.Image.Topics.All.SelectMany(topic => Enumerable
        .Range(0, topic.PartitionCount)
        .Select(number => quorum.Image.FindPartition(new TopicIdPartition(topic.Id, number))!));
}
