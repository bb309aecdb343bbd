namespace Barnabas.Simulation.Tests;

/// <summary>What a seed determines in advance for an <see cref="OperatorSimulation"/>.</summary>
internal sealed record OperatorPlan(ClusterLayout Layout)
{
    private const string ShortMetadataLog = """
        metadata.log.max.snapshot.interval.ms=3000
        metadata.log.segment.ms=2000
        metadata.max.retention.ms=3000

        """;

    /// <summary>These matter together with other acts.</summary>
    public const OperatorActs Additions = OperatorActs.Moves | OperatorActs.CrashAtStart;

    /// <summary>These need ZooKeeper, and have incidents of their own.</summary>
    public const OperatorActs OnEnsemble = OperatorActs.EnsembleRestored | OperatorActs.ZnodesEdited;

    /// <summary>Few in each run, because faults hide each other.</summary>
    public OperatorActs Acts { get; init; }

    public int Incidents { get; init; } = 1;

    /// <summary>
    /// Fewer brokers than <c>min.insync.replicas</c> lose data in one incident, so that nothing committed is lost. Only
    /// then are there clients with transactions, a compacted topic and committed offsets.
    /// </summary>
    public bool LosesNothing { get; init; }

    /// <summary>Each broker also has topics without another replica.</summary>
    public bool HasSingleReplicas { get; init; }

    /// <summary>The limits of fetches between brokers; null for the defaults.</summary>
    public int? FetchBytes { get; init; }

    /// <summary>The metadata log is kept for seconds, so that a node that was away needs a snapshot.</summary>
    public bool HasShortMetadataLog { get; init; }

    /// <summary>A dynamic voter with a new disk replaces its former self without the operator.</summary>
    public bool JoinsVoters { get; init; } = true;

    /// <summary>The layout with the properties of this plan.</summary>
    public ClusterLayout ConfiguredLayout => Layout with
    {
        Properties = $"{Layout.Properties}\n"
            + (Layout.HasDynamicVoters && JoinsVoters ? "controller.quorum.auto.join.enable=true\n" : "")
            + (HasShortMetadataLog ? ShortMetadataLog : "")
            + (FetchBytes is not { } bytes ? "" : $"""
                fetch.max.bytes={Math.Max(bytes, 1024)}
                replica.fetch.max.bytes={bytes}
                replica.fetch.response.max.bytes={bytes}
                """),
    };

    public static OperatorPlan Draw(SimulatedRandom random)
    {
        ClusterLayout layout = random.Next(12) switch
        {
            0 => new(1, 0, 0),
            1 => new(0, 1, 2),
            2 or 3 or 4 => new(0, 1, 3),
            5 => new(0, 3, 3),
            6 => new(3, 0, 1),
            7 when random.OneIn(2) => new(5, 0, 0),
            _ => new(3, 0, 0),
        };
        OperatorActs[] possible = [.. Enum.GetValues<OperatorActs>().Where(act =>
            (act & ~(Additions | OnEnsemble)) != 0 && (act != OperatorActs.VotersEdited || layout.Voters > 1))];
        OperatorActs acts = OperatorActs.None;
        for (int i = random.OneIn(2) ? 1 : 2 + random.Next(3); i > 0; i--)
        {
            acts |= possible[random.Next(possible.Length)];
        }

        bool needsDirectories = (acts & (OperatorActs.DirectoryLeftOut | OperatorActs.DirectoriesReordered)) != 0;
        layout = layout with
        {
            HasDynamicVoters = layout.Voters >= 3 && !acts.HasFlag(OperatorActs.VotersEdited) && random.OneIn(3),
            Directories = needsDirectories || random.OneIn(3) ? 2 + random.Next(2) : 1,
            // Has no eligible leader replicas.
            Release = random.OneIn(8) ? "4.0" : null,
            MinInSync = layout.Replicas == 3 ? 1 + random.Next(2) : 1,
        };
        return new OperatorPlan(layout)
        {
            Acts = acts
                | (random.OneIn(4) ? OperatorActs.Moves : 0)
                | (random.OneIn(4) ? OperatorActs.CrashAtStart : 0),
            Incidents = 1 + random.Next(2),
            LosesNothing = acts == OperatorActs.LongAbsence || (layout.MinInSync > 1 && random.OneIn(3)),
            HasSingleReplicas = random.OneIn(3),
            FetchBytes = random.Next(8) switch { 0 => 1 << 30, 1 => int.MaxValue, 2 => 300, _ => null },
            HasShortMetadataLog = random.OneIn(3),
        };
    }

    public static OperatorPlan DrawOnZooKeeper(SimulatedRandom random)
    {
        const OperatorActs KRaftOnly = OperatorActs.VotersEdited | OperatorActs.MetadataRemoved;
        OperatorPlan drawn = Draw(random);
        OperatorActs acts = random.Next(6) switch
        {
            0 or 1 => OperatorActs.EnsembleRestored,
            2 => OperatorActs.ZnodesEdited,
            _ when (drawn.Acts & ~(KRaftOnly | Additions)) == 0 => OperatorActs.PowerLoss,
            _ => drawn.Acts & ~KRaftOnly,
        };
        int brokers = 2 + random.Next(3);
        return drawn with
        {
            Layout = new(0, 0, brokers)
            {
                ZooKeepers = 1,
                Directories = drawn.Layout.Directories,
                MinInSync = brokers > 2 ? drawn.Layout.MinInSync : 1,
            },
            Acts = acts,
            LosesNothing = drawn.LosesNothing || ((acts & OnEnsemble) != 0 && random.OneIn(2)),
            HasSingleReplicas = drawn.HasSingleReplicas || acts == OperatorActs.ZnodesEdited,
            HasShortMetadataLog = false,
        };
    }

    public override string ToString() =>
        $"{Layout.Combined}+{Layout.Controllers}+{Layout.Brokers} nodes"
        + $"{(Layout.HasDynamicVoters ? " with dynamic voters" : "")}, {Layout.Directories} directories, "
        + $"min.insync.replicas={Layout.MinInSync}{(LosesNothing ? ", a table" : "")}"
        + $"{(HasSingleReplicas ? ", single replicas" : "")}{(FetchBytes is { } bytes ? $", fetches {bytes}" : "")}"
        + $"{(HasShortMetadataLog ? ", short metadata log" : "")}"
        + $"{(Layout.Release is null ? "" : $", release {Layout.Release}")}";
}
