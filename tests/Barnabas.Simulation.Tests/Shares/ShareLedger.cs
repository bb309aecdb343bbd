using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Simulation.Tests;

/// <summary>What the members of the share group have seen, and its rules (I-105 to I-109).</summary>
/// <remarks>
/// Locks end with their leader and with their session, which a member learns only later. So two holders are a finding
/// if the same leadership has delivered to both, and a later response shows that the first session still existed.
/// </remarks>
internal sealed class ShareLedger(SimulatedWorld world, SimulatedCluster cluster, Findings findings)
{
    private static readonly TimeSpan LockDuration = TimeSpan.FromSeconds(2);

    private readonly Dictionary<(TopicPartition Partition, long Offset), Fate> _fates = [];
    private readonly Dictionary<TopicPartition, Func<long, long, bool>> _expected = [];

    /// <summary>A request is about to be sent.</summary>
    public Sending Send(Session session, IEnumerable<TopicPartition> fetched) =>
        new(session, world.Now,
            fetched.ToDictionary(static partition => partition, partition => TermOf(session.Broker, partition)));

    /// <param name="value">Null for a marker or a gap.</param>
    public void OnDelivered(Sending sent, TopicPartition partition, long offset, long? value)
    {
        Fate fate = FateOf(partition, offset);
        Term term = TermOf(sent.Session.Broker, partition);
        string name = $"{partition} at {offset} from broker {sent.Session.Broker}";
        if (fate.ConfirmedAt < sent.At)
        {
            findings.Add($"{name} is delivered after its acceptance was confirmed (I-106, I-108)");
        }

        if (fate.Holder is { Session.HasEnded: false } holder && holder.Session != sent.Session
            && world.Now < holder.At + LockDuration && holder.Terms[partition] == term)
        {
            holder.Session.Suspicions.Add((world.Now, $"{name} is held by two members (I-105)"));
        }

        // A response may be older than that of another member, whose lock is then the valid one.
        fate.Holder = world.Now < sent.At + LockDuration ? sent : fate.Holder;
        findings.Require(value is null || (fate.Value ?? value) == value, $"{name} has changed its value");
        fate.Value ??= value;
        CheckValue(partition, offset, fate);
    }

    public void OnSent(Session session, TopicPartition partition, long offset, ShareAcknowledgeType type)
    {
        Fate fate = FateOf(partition, offset);
        fate.Holder = fate.Holder?.Session == session ? null : fate.Holder;
        fate.Acceptances += type == ShareAcknowledgeType.Accept ? 1 : 0;
    }

    /// <summary>An acceptance was confirmed or refused. One without an answer may have been stored.</summary>
    public void OnAnswered(TopicPartition partition, long offset, bool isConfirmed)
    {
        Fate fate = FateOf(partition, offset);
        fate.Acceptances -= isConfirmed ? 0 : 1;
        fate.ConfirmedAt ??= isConfirmed ? world.Now : null;
    }

    /// <summary>The broker knew the session when it got this request.</summary>
    public void OnAlive(Sending sent)
    {
        foreach ((MonotonicTime at, string finding) in sent.Session.Suspicions)
        {
            findings.Require(at >= sent.At, finding);
        }

        sent.Session.Suspicions.RemoveAll(suspicion => suspicion.At < sent.At);
    }

    public void OnDeadLetter(TopicPartition partition, long offset, long? value)
    {
        Fate fate = FateOf(partition, offset);
        fate.IsDeadLetter = true;
        findings.Require(
            value is null || (fate.Value ?? value) == value, $"the dead letter of {partition} at {offset} has {value}");
    }

    /// <summary>Checks all deliveries of a partition, also later ones, against what was committed.</summary>
    public void Expect(TopicPartition partition, Func<long, long, bool> isCommitted)
    {
        _expected[partition] = isCommitted;
        foreach (((TopicPartition _, long offset), Fate fate) in _fates.Where(pair => pair.Key.Partition == partition))
        {
            CheckValue(partition, offset, fate);
        }
    }

    public bool IsResolved(TopicPartition partition, long offset) =>
        _fates.GetValueOrDefault((partition, offset)) is { Acceptances: > 0 } or { IsDeadLetter: true };

    private void CheckValue(TopicPartition partition, long offset, Fate fate)
    {
        if (fate.Value is { } value && _expected.GetValueOrDefault(partition)?.Invoke(offset, value) == false)
        {
            findings.Add($"{partition} at {offset}: {value} was delivered, and not committed there");
        }
    }

    private Term TermOf(int broker, TopicPartition partition)
    {
        SimulatedBroker node = cluster.Nodes[broker - 1];
        int epoch = node.Image.Topics.TryGet(partition.Topic, out TopicImage? topic)
            && topic.TryGetPartition(partition.Partition, out PartitionImage? known)
                ? known.LeaderEpoch.Value
                : -1;
        return new Term(broker, node.Starts, epoch);
    }

    private Fate FateOf(TopicPartition partition, long offset) =>
        _fates.GetValueOrDefault((partition, offset)) ?? (_fates[(partition, offset)] = new Fate());

    /// <summary>A process of a broker, and the leader epoch of a partition according to it.</summary>
    public readonly record struct Term(int Broker, int Process, int Epoch);

    public sealed record Sending(Session Session, MonotonicTime At, Dictionary<TopicPartition, Term> Terms);

    public sealed class Session(int broker)
    {
        public int Broker => broker;

        /// <summary>Its member has given up all its records.</summary>
        public bool HasEnded { get; set; }

        public List<(MonotonicTime At, string Finding)> Suspicions { get; } = [];
    }

    private sealed class Fate
    {
        public long? Value { get; set; }

        /// <summary>The fetch that has acquired it; its lock began after that was sent.</summary>
        public Sending? Holder { get; set; }

        /// <summary>Those that were sent and not refused.</summary>
        public int Acceptances { get; set; }

        public MonotonicTime? ConfirmedAt { get; set; }

        public bool IsDeadLetter { get; set; }
    }
}
