namespace Barnabas.Simulation.Tests;

/// <summary>
/// What a seed determines in advance: the nodes, the clients, and the kinds of faults. Faults can hide each other, so
/// each kind is enabled independently.
/// </summary>
internal sealed record ClusterPlan
{
    /// <summary>Nodes that are both broker and controller.</summary>
    public required int Combined { get; init; }

    public required int Controllers { get; init; }

    public required int Brokers { get; init; }

    /// <summary>Controllers are added and removed while the cluster runs (KIP-853).</summary>
    public required bool HasDynamicVoters { get; init; }

    /// <summary>The number of log directories of each node; the first one has the metadata log.</summary>
    public required int Directories { get; init; }

    /// <summary>
    /// <c>flush.messages=1</c>: acknowledged records survive any power failure. Otherwise fewer replicas than
    /// <see cref="MinInSync"/> may lose power before the others have caught up (KIP-966).
    /// </summary>
    public required bool FlushesFirst { get; init; }

    /// <summary>Records are deleted while others are written, replicated and read.</summary>
    public required bool DeletesRecords { get; init; }

    /// <summary>Clients that read, write and commit in transactions.</summary>
    public required int Copiers { get; init; }

    /// <summary>Each of them has two instances that fence each other.</summary>
    public required bool HasRivals { get; init; }

    public required int Groups { get; init; }

    /// <summary>Members of a consumer group (KIP-848).</summary>
    public required int Members { get; init; }

    /// <summary>Members of a classic group.</summary>
    public required int ClassicMembers { get; init; }

    /// <summary>
    /// The <c>delete.retention.ms</c> of the compacted topic in which a client keeps a table; null without this client.
    /// </summary>
    public required int? TableRetentionMs { get; init; }

    /// <summary>The records of this topic are also deleted after some time.</summary>
    public required bool TableExpires { get; init; }

    /// <summary>The release whose features the cluster begins with; null for the newest.</summary>
    public required string? Release { get; init; }

    public required int Faults { get; init; }

    public required ClusterFaultKinds Kinds { get; init; }

    /// <summary>How many batches an idempotent producer may have in flight.</summary>
    public int BatchesInFlight { get; init; } = 1;

    /// <summary>Producers keep writing after they were fenced; see <see cref="ZombieProducers"/>.</summary>
    public bool HasZombies { get; init; }

    /// <summary>The first fault lasts until the cluster has taken records without the affected node.</summary>
    public bool BeginsWithOutage { get; init; }

    /// <summary>Members of a share group; see <see cref="ShareUsers.Plan"/>.</summary>
    public int ShareMembers { get; init; }

    /// <summary>See <see cref="SimulatedTiers"/>.</summary>
    public bool IsTiered { get; init; }

    /// <summary>The size of the ensemble in ZooKeeper mode; 0 in KRaft mode.</summary>
    public int ZooKeepers { get; init; }

    /// <summary><c>inter.broker.protocol.version</c> in ZooKeeper mode.</summary>
    public string Protocol { get; init; } = "3.9";

    /// <inheritdoc cref="ClusterLayout.VerifiesPartitions"/>
    public bool VerifiesPartitions { get; init; } = true;

    public int Replicas => Math.Min(3, Combined + Brokers);

    public int MinInSync => Replicas == 3 ? 2 : 1;

    public ClusterLayout Layout => new(Combined, Controllers, Brokers)
    {
        HasDynamicVoters = HasDynamicVoters,
        Directories = Directories,
        MinInSync = MinInSync,
        Release = Release,
        ZooKeepers = ZooKeepers,
        VerifiesPartitions = VerifiesPartitions,
        Properties = $"log.flush.interval.messages={(FlushesFirst ? 1 : long.MaxValue)}"
            + (IsTiered ? $"\n{SimulatedTiers.Properties}" : "")
            + (ShareMembers > 0 ? $"\n{ShareUsers.Properties}" : "")
            + (ZooKeepers > 0 ? $"\ninter.broker.protocol.version={Protocol}" : ""),
    };

    public static ClusterPlan Draw(SimulatedRandom random)
    {
        (int combined, int controllers, int brokers) = random.Next(10) switch
        {
            0 => (1, 0, 0),
            1 => (2, 0, 0),
            2 => (0, 1, 2),
            3 => (0, 1, 3),
            4 => (0, 3, 2),
            5 => (3, 0, 1),
            6 => (5, 0, 0),
            _ => (3, 0, 0),
        };
        bool hasThreeReplicas = combined + brokers >= 3;
        bool flushesFirst = !hasThreeReplicas || random.OneIn(4);
        bool hasTable = !random.OneIn(3);
        return new ClusterPlan
        {
            Combined = combined,
            Controllers = controllers,
            Brokers = brokers,
            HasDynamicVoters = combined + controllers >= 3 && random.OneIn(3),
            Directories = random.OneIn(3) ? 2 : 1,
            FlushesFirst = flushesFirst,
            DeletesRecords = random.OneIn(2),
            Copiers = random.Next(3),
            HasRivals = random.OneIn(3),
            Groups = random.Next(3),
            Members = random.Next(4),
            ClassicMembers = random.Next(4),
            TableRetentionMs = !hasTable ? null
                : random.OneIn(2) ? TableKeeper.ShortRetentionMs
                : TableKeeper.LongRetentionMs,
            TableExpires = hasTable && random.OneIn(2),
            // Has no eligible leader replicas: see ClusterSettings.
            Release = flushesFirst && random.OneIn(3) ? "4.0" : null,
            Faults = (int)random.Between(4, 12),
            Kinds = (ClusterFaultKinds)random.Next((int)ClusterFaultKinds.All + 1),
            BatchesInFlight = random.OneIn(4) ? 1 : 5,
            HasZombies = random.OneIn(3),
            BeginsWithOutage = random.OneIn(3),
        };
    }

    /// <summary>With a flush before each acknowledgement, any number of nodes may lose power (I-08).</summary>
    public static ClusterPlan WithPowerFailures(ClusterPlan plan) => plan with
    {
        FlushesFirst = true,
        Kinds = ClusterFaultKinds.PowerLosses
            | ClusterFaultKinds.Kills
            | ClusterFaultKinds.Crashes
            | ClusterFaultKinds.SlowDisks,
        Copiers = 1,
        Groups = 1,
    };

    /// <summary>
    /// The same brokers in ZooKeeper mode. What the seed drew for things that this mode lacks (voters, features, the
    /// consumer protocol) selects the faults of the ensemble instead.
    /// </summary>
    public static ClusterPlan OnZooKeeper(ClusterPlan plan) => plan with
    {
        Combined = 0,
        Controllers = 0,
        Brokers = plan.Combined + plan.Brokers,
        ZooKeepers = plan.Combined + plan.Controllers >= 3 ? 3 : 1,
        Protocol = plan.Release is not null ? "3.3" : plan.HasDynamicVoters ? "3.6" : "3.9",
        // Protocol 3.3 has it off by default.
        VerifiesPartitions = plan.Release is null && plan.Groups > 0,
        HasDynamicVoters = false,
        Release = null,
        Members = 0,
        HasZombies = false,
        // In this mode a broker with a full disk keeps its leaderships.
        BeginsWithOutage = false,
        Faults = plan.Faults + 4,
        Kinds = (plan.Kinds & ~(ClusterFaultKinds.VoterChanges | ClusterFaultKinds.FeatureChanges))
            | (plan.Kinds.HasFlag(ClusterFaultKinds.VoterChanges) ? ClusterFaultKinds.EnsembleFaults : 0)
            | (plan.Kinds.HasFlag(ClusterFaultKinds.FeatureChanges) ? ClusterFaultKinds.LostWrites : 0)
            | (plan.Members % 2 == 1 ? ClusterFaultKinds.OldTools : 0)
            | (plan.Members / 2 == 1 ? ClusterFaultKinds.LostTrees : 0)
            | (plan.Replicas == 3 && !plan.DeletesRecords ? ClusterFaultKinds.ReplacedDisks : 0)
            | (plan.Faults % 4 != 0 ? ClusterFaultKinds.SessionFaults : 0),
    };

    public override string ToString() =>
        $"{Combined}+{Controllers}+{Brokers} nodes{(HasDynamicVoters ? " with dynamic voters" : "")}"
        + $"{(ZooKeepers > 0 ? $" with protocol {Protocol} on {ZooKeepers} ZooKeeper servers" : "")}, "
        + $"{(VerifiesPartitions ? "" : "no verification, ")}"
        + $"{Directories} directories{(FlushesFirst ? ", flushes first" : "")}"
        + $"{(DeletesRecords ? ", deletes records" : "")}, {Copiers} copiers"
        + $"{(HasRivals ? " with rivals" : "")}, {Groups} groups, {Members}+{ClassicMembers} members, "
        + $"{(TableRetentionMs is { } kept ? $"a table that keeps deletions for {kept} ms" : "no table")}"
        + $"{(TableExpires ? " and expires" : "")}, {(Release is null ? "" : $"release {Release}, ")}"
        + $"{(ShareMembers > 0 ? $"{ShareMembers} share members, " : "")}"
        + $"{(IsTiered ? "tiered, " : "")}"
        + $"{(HasZombies ? "zombies, " : "")}{(BeginsWithOutage ? "an outage first, " : "")}"
        + $"{BatchesInFlight} in flight, {Faults} times {Kinds}";
}
