using System.Globalization;
using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>The clients of the simulated cluster, and the checks at the end.</summary>
internal sealed class ClusterUsers
{
    /// <summary>Compaction overtakes a reader with such pauses.</summary>
    private const int SlowReaderPauseMs = 5000;

    /// <summary>A member that joins waits this long for the others, and no response takes longer than that.</summary>
    private static readonly TimeSpan ClassicSession = TimeSpan.FromSeconds(3);

    private readonly SimulatedWorld _world;
    private readonly SimulatedCluster _cluster;
    private readonly ClusterPlan _plan;
    private readonly Findings _findings;
    private readonly NodeSeams _machine;
    private readonly List<ProducedPartition> _partitions = [];
    private readonly List<PartitionReader> _copies = [];
    private readonly List<TransactionalCopier> _copiers = [];
    private readonly List<OffsetKeeper> _keepers = [];
    private readonly List<IGroupMember> _members = [];
    private readonly List<IGroupMember> _classicMembers = [];
    private readonly StreamsApplication _streams;
    private readonly ClusterSettings _settings;
    private readonly TableKeeper? _table;
    private readonly PartitionReader? _slowReader;
    private readonly ZombieProducers? _zombies;

    public ClusterUsers(SimulatedWorld world, SimulatedCluster cluster, ClusterPlan plan, Findings findings)
    {
        _world = world;
        _cluster = cluster;
        _plan = plan;
        _findings = findings;
        _machine = world.AddNode("clients").Start();
        (string topic, int partitions) = ClusterSimulation.Topics[0];
        for (int i = 0; i < partitions; i++)
        {
            _partitions.Add(new ProducedPartition(
                world, cluster, plan, i, NewClient, _machine.Time, findings));
        }

        for (int i = 0; i < TransactionalCopier.TargetPartitions && plan.Copiers > 0; i++)
        {
            _copies.Add(new PartitionReader(NewClient($"copies-{i}"), TransactionalCopier.Target, i, findings));
        }

        for (int i = 0; i < plan.Copiers * (plan.HasRivals ? 2 : 1); i++)
        {
            int number = i % plan.Copiers;
            _copiers.Add(new TransactionalCopier(
                NewClient($"copier-{i}"),
                _partitions[number].Reader,
                number,
                _machine.Time,
                world.Random.Split(),
                findings));
        }

        for (int i = 0; i < plan.Groups; i++)
        {
            _keepers.Add(new OffsetKeeper(
                NewClient($"keeper-{i}"), $"group-{i}", world, world.Random.Split(), findings));
        }

        if (plan.TableRetentionMs is not null)
        {
            _table = new TableKeeper(
                NewClient("table-keeper"), plan.TableExpires, _machine.Time, world.Random.Split(), findings);
            _slowReader = NewTableReader("table-reader", SlowReaderPauseMs);
        }

        _settings = new ClusterSettings(NewClient("settings"), world, cluster, plan, findings);
        PartitionOwners owners = new("consumers", SimulatedCluster.ConsumerSession, world, cluster, findings);
        for (int i = 0; i < plan.Members; i++)
        {
            _members.Add(new ConsumerGroupMember(
                NewClient($"member-{i}"), owners, topic, world.Random.Split(), findings));
        }

        PartitionOwners classic = new("classic", ClassicSession, world, cluster, findings);
        for (int i = 0; i < plan.ClassicMembers; i++)
        {
            _classicMembers.Add(new ClassicGroupMember(
                NewClient($"classic-{i}"), classic, topic, partitions, world.Random.Split(), findings));
        }

        _streams = new StreamsApplication(plan.Members < 2 ? 0 : plan.Members + 1, NewClient, world, cluster, findings);
        if (plan.HasZombies)
        {
            _zombies = new ZombieProducers(NewClient("zombies"), _machine.Time, world.Random.Split(), findings);
        }
    }

    /// <summary>The number of acknowledged records.</summary>
    public int Acknowledged => _partitions.Sum(static partition => partition.Producer.Acknowledged.Count);

    public int Transactions => _copiers.Sum(static copier => copier.Committed);

    /// <summary>The number of committed offsets.</summary>
    public long Commits => _keepers.Sum(static keeper => keeper.Acknowledged);

    public TableKeeper? Table => _table;

    private List<IGroupMember> AllMembers => [.. _members, .. _classicMembers, .. _streams.Members];

    public ClusterOperator NewOperator() =>
        new(_machine.Network.Reactors[0], _cluster, NewClient("operator"), _settings, _plan, _world.Random.Split());

    /// <summary>Records from here on must be in every replica.</summary>
    public long DeletedUpTo(string topic, int partition) =>
        topic == ClusterSimulation.Topics[0].Name ? _partitions[partition].DeletedUpTo : 0;

    public bool CreateTopics(ClusterOperator clusterOperator)
    {
        bool done = false;
        InTurn(() => clusterOperator.Create(ClusterSimulation.Topics, () =>
        {
            if (_plan.TableRetentionMs is not { } retentionMs)
            {
                done = true;
                return;
            }

            clusterOperator.Create(
                [(TableKeeper.Topic, 1)],
                () => done = true,
                ("cleanup.policy", _plan.TableExpires ? "compact,delete" : "compact"),
                ("retention.ms", $"{TableKeeper.ExpiresAfterMs}"),
                ("delete.retention.ms", retentionMs.ToString(CultureInfo.InvariantCulture)),
                // Only segments that are complete are compacted.
                ("segment.ms", "500"),
                ("min.cleanable.dirty.ratio", "0.01"));
        }, _plan.IsTiered ? SimulatedTiers.TopicConfigs : []));
        return _cluster.Settle(() => done && _cluster.IsWhole(), "make topics");
    }

    public void Begin() => InTurn(() =>
    {
        _partitions.ForEach(static partition => partition.Begin());
        _copies.ForEach(static reader => reader.Read());
        _copiers.ForEach(static copier => copier.Begin());
        _keepers.ForEach(static keeper => keeper.Work());
        AllMembers.ForEach(static member => member.Work());
        _table?.Begin();
        _slowReader?.Read();
        _zombies?.Begin();
    });

    /// <summary>The result holds when every partition has taken records that were sent from now on.</summary>
    public Func<bool> ExpectRecords()
    {
        int[] written = [.. _partitions.Select(static partition => partition.Producer.Written)];
        return () =>
            _partitions.Zip(written).All(static entry => entry.First.Producer.Acknowledged.Count > entry.Second);
    }

    /// <summary>Lets all clients complete their work; a timeout is a finding.</summary>
    public bool Finish(ClusterOperator clusterOperator)
    {
        int before = Acknowledged;
        if (!_cluster.Settle(() => Acknowledged > before, "take records again"))
        {
            return false;
        }

        _partitions.ForEach(static partition => partition.Stop());
        _copiers.ForEach(static copier => copier.Hurry());
        _keepers.ForEach(static keeper => keeper.IsStopped = true);
        AllMembers.ForEach(static member => member.IsStopped = true);
        _zombies?.IsStopped = true;
        InTurn(_settings.Insist);
        return _cluster.Settle(
                () => _partitions.TrueForAll(static partition => partition.Producer.IsDone), "take the last records")
            && _cluster.Settle(AreAllRead, "let everything be read")
            && _cluster.Settle(AreCopiersDone, "finish the last transactions")
            && _cluster.Settle(() => _zombies?.IsDone != false, "fence the last zombies (I-31)")
            && ReadCopies()
            && _cluster.Settle(() => _keepers.TrueForAll(static keeper => keeper.AnswersAtEnd > 1), "tell offsets")
            && _cluster.Settle(() => IsBalanced(_members), "assign every partition to one member (I-39)")
            && _cluster.Settle(() => IsBalanced(_classicMembers), "complete the last generation (I-38)")
            && _cluster.Settle(() => _settings.AreKnown, "apply the last settings")
            && _cluster.Settle(
                () => !_streams.CanRun || (IsBalanced([.. _streams.Members]) && _streams.HasStandbys),
                "assign every task and its standby (I-115)")
            && (_table is null || CheckTable(_table, _slowReader!))
            && FinishReassignments(clusterOperator)
            && ReadReplicas();
    }

    /// <summary>A reassignment may have been requested just when the faults ended.</summary>
    private bool FinishReassignments(ClusterOperator clusterOperator)
    {
        if (!_cluster.Settle(() => clusterOperator.IsAnswered, "answer the operator"))
        {
            return false;
        }

        // The answer may be faster than the metadata.
        _world.RunFor(TimeSpan.FromMilliseconds(200));
        return _cluster.Settle(_cluster.IsWhole, "complete its reassignments");
    }

    public bool ReadReplicas()
    {
        List<PartitionReader> readers = [.. _partitions.SelectMany(static partition => partition.AddReaders())];
        InTurn(() => readers.ForEach(static reader => reader.Read()));
        bool AreReplicated() => _partitions.TrueForAll(static partition => partition.AreDeletionsReplicated);
        return (_cluster.Settle(AreAllRead, "let everything be read from each replica")
                && _cluster.Settle(AreReplicated, "replicate the deletions (I-28)"))
            || _findings.Require(false, string.Join("; ", _partitions));
    }

    /// <summary>Reads the whole table.</summary>
    private bool CheckTable(TableKeeper table, PartitionReader slowReader)
    {
        table.IsStopped = true;
        if (!_cluster.Settle(() => table.IsDone, "end the transactions of the table (I-32)"))
        {
            return false;
        }

        PartitionReader reader = NewTableReader("last-table-reader", 20);
        InTurn(reader.Read);
        int answers = slowReader.Answers + 1;
        if (!_cluster.Settle(() => reader.IsAtEnd, "let the table be read")
            || !_cluster.Settle(() => slowReader.IsAtEnd && slowReader.Answers > answers, "let the table be read on"))
        {
            return false;
        }

        table.Check(reader);
        // With a short retention, the slow reader may have missed deletions.
        if (_plan is { TableRetentionMs: TableKeeper.LongRetentionMs, TableExpires: false })
        {
            table.Check(slowReader);
        }

        return !_plan.TableExpires || _cluster.Settle(
            () => slowReader.LogStart == slowReader.HighWatermark, "delete the records of the table when they expire");
    }

    private PartitionReader NewTableReader(string name, int pauseMsMax)
    {
        DeletedRecords? expired = null;
        if (_plan.TableExpires)
        {
            expired = new DeletedRecords(_cluster, _plan, TableKeeper.Topic, 0);
            // The keeper knows when each record may expire.
            expired.Request(long.MaxValue);
        }

        return new PartitionReader(NewClient(name), TableKeeper.Topic, 0, _findings, pauseMsMax, expired);
    }

    /// <summary>Compares the records that were read with those that were acknowledged and copied.</summary>
    public void Audit()
    {
        _partitions.ForEach(static partition => partition.Audit());
        for (int source = 0; source < _plan.Copiers; source++)
        {
            PartitionReader reader = _partitions[source].Reader;
            foreach (PartitionReader copies in _copies)
            {
                long[] written = [.. reader.Seen.Select(static record => record.Value)
                    .Where(value => TransactionalCopier.PlaceOf(value) == _copies.IndexOf(copies))];
                long[] copied = [.. copies.Seen.Select(static record => record.Value)
                    .Where(value => Values.PartitionOf(value) == source)];
                _findings.Require(
                    copied.SequenceEqual(written),
                    $"{copies.Name} of {reader.Name}: {Values.FirstDifference(written, copied)} (I-33, I-35, I-37)");
            }
        }
    }

    /// <summary>New readers must see the same transactions as those that have read them at once.</summary>
    public bool ReadCopiesAgain()
    {
        for (int i = 0; i < _copies.Count; i++)
        {
            _copies[i] = new PartitionReader(NewClient($"late-copies-{i}"), TransactionalCopier.Target, i, _findings);
            InTurn(_copies[i].Read);
        }

        return ReadCopies();
    }

    private bool ReadCopies()
    {
        // The second response from now belongs to a request that was sent when all records were there.
        int[] answers = [.. _copies.Select(static reader => reader.Answers + 1)];
        return _cluster.Settle(
            () => !_copies.Where((reader, index) => !reader.IsAtEnd || reader.Answers <= answers[index]).Any(),
            "end all transactions (I-32)");
    }

    private bool AreAllRead() => _partitions.TrueForAll(static partition => partition.IsRead);

    // One of two rivals may have been fenced permanently by the other, which has completed the work.
    private bool AreCopiersDone() => Enumerable.Range(0, _plan.Copiers).All(number =>
        _copiers.Where((_, index) => index % _plan.Copiers == number).Any(static copier => copier.IsDone));

    private bool IsBalanced(List<IGroupMember> members) => members.Count == 0
        || (members.TrueForAll(member => member.Epoch > 0 && member.Epoch == members[0].Epoch)
            && members.SelectMany(static member => member.Assigned).Distinct().Count() == _partitions.Count
            && members.Sum(static member => member.Assigned.Count) == _partitions.Count);

    private ClusterClient NewClient(string name) =>
        new(_machine.Network.Reactors[0], _cluster, name, _world.Random.Split(), _findings);

    private void InTurn(Action action) => _machine.Network.Reactors[0].Post(new Turn(action));
}
