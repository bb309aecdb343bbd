using System.Globalization;

using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The <see cref="CompletenessMarks"/> of ZooKeeper mode: where a log that this broker leads ended when another
/// replica's registration was gone (I-53). On the metadata mailbox; blocks at the start and the end.
/// </summary>
/// <remarks>
/// No offset of the metadata orders the events here, so a mark names the epoch of the registration. It counts as long
/// as that is the broker's last one. Stored with one line <c>topicId partition broker brokerEpoch end epoch</c> each.
/// </remarks>
internal sealed class AbsenceMarks : TimerItem
{
    /// <summary>Collects the requests and notices of one event.</summary>
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(100);

    private readonly LocalTopics _topics;
    private readonly ReplicaOrders _orders;
    private readonly ClusterBrokers _brokers;
    private readonly IMailbox _mailbox;
    private readonly IScheduler _scheduler;
    private readonly MirroredFile _file;
    private Dictionary<(TopicIdPartition Id, BrokerId Absent), Mark> _marks = [];
    private bool _isStopped;

    public AbsenceMarks(
        LogDirectories directories,
        LocalTopics topics,
        ReplicaOrders orders,
        ClusterBrokers brokers,
        IMailbox mailbox,
        IScheduler scheduler)
    {
        (_topics, _orders, _brokers, _mailbox, _scheduler) = (topics, orders, brokers, mailbox, scheduler);
        _file = new MirroredFile(directories, ".barnabas-absence-marks");
        _file.Read().ForEach(Parse);
    }

    /// <summary>The registrations whose committed records are all in the log of a replica.</summary>
    public List<LeaderAndIsrResponse.CoveredBroker> CoveredBy(TopicPartition id) =>
        _topics.Find(id) is { IsOnline: true } partition
            ? [.. _orders.Given[id].State.Replicas
                .Select(replica => (Id: replica, Mark: Reached(partition, replica)))
                .Where(static item => item.Mark is not null)
                .Select(static item => new LeaderAndIsrResponse.CoveredBroker
                {
                    BrokerId = item.Id.Value,
                    BrokerEpoch = item.Mark!.BrokerEpoch,
                })]
            : [];

    /// <summary>Leaderships or brokers have changed.</summary>
    public void OnChanged()
    {
        if (!IsArmed && !_isStopped)
        {
            _mailbox.Arm(this, Delay);
        }
    }

    public void Stop()
    {
        _isStopped = true;
        _mailbox.Disarm(this);
        _file.Save();
    }

    public override void Fire()
    {
        Dictionary<(TopicIdPartition, BrokerId), Mark> next = [];
        foreach ((TopicPartition id, ReplicaOrder order) in _orders.Given)
        {
            if (_topics.Find(id) is not { IsOnline: true, HasFailed: false } partition)
            {
                continue;
            }

            foreach (BrokerId replica in order.State.Replicas)
            {
                if (Next(partition, replica) is { } mark)
                {
                    next[(new TopicIdPartition(partition.TopicId, id.Partition), replica)] = mark;
                }
            }
        }

        // Before the first orders nothing is known to be obsolete.
        if (_orders.Given.Count > 0 && (next.Count != _marks.Count || next.Except(_marks).Any()))
        {
            _marks = next;
            _file.Set(_marks.Select(static entry =>
                $"{entry.Key.Id.TopicId} {entry.Key.Id.Partition} {entry.Key.Absent} "
                + $"{entry.Value.BrokerEpoch} {entry.Value.End.Value} {entry.Value.Epoch.Value}"));
        }

        _file.SaveInBackground(_scheduler);
    }

    private static LeaderEpoch EpochBefore(PartitionLog log, Offset end) =>
        log.LeaderEpochs.EpochAt(new Offset(end.Value - 1));

    private Mark? Next(Partition partition, BrokerId replica)
    {
        Mark? known = Reached(partition, replica);
        if (!partition.Leadership.IsLocal)
        {
            return known;
        }

        long epoch = _brokers.LastEpochOf(replica);
        if (epoch < 0 || !_brokers.IsAbsent(replica))
        {
            return null;
        }

        // An old mark stays: a later one would not survive the loss of the unflushed end.
        Offset end = partition.Log.LogEndOffset;
        return known?.BrokerEpoch == epoch ? known : new Mark(epoch, end, EpochBefore(partition.Log, end));
    }

    /// <summary>The same epoch at the same offset means the same records up to it (I-01).</summary>
    private Mark? Reached(Partition partition, BrokerId replica) =>
        _marks.TryGetValue((new TopicIdPartition(partition.TopicId, partition.Id.Partition), replica), out Mark? mark)
        && partition.Log.LogEndOffset >= mark.End
        && (mark.End <= partition.Log.LogStartOffset || EpochBefore(partition.Log, mark.End) == mark.Epoch)
            ? mark
            : null;

    private void Parse(string line)
    {
        string[] words = line.Split(' ');
        long?[] numbers = [.. words.Skip(1).Select(static word =>
            long.TryParse(word, CultureInfo.InvariantCulture, out long number) ? number : (long?)null)];
        if (Uuid.TryParse(words[0], out Uuid topicId)
            && numbers is [{ } number, { } broker, { } brokerEpoch, { } end, { } epoch])
        {
            _marks[(new TopicIdPartition(topicId, (int)number), new BrokerId((int)broker))] =
                new Mark(brokerEpoch, new Offset(end), new LeaderEpoch((int)epoch));
        }
    }

    /// <param name="Epoch">The leader epoch of the last record before <paramref name="End"/>.</param>
    private sealed record Mark(long BrokerEpoch, Offset End, LeaderEpoch Epoch);
}
