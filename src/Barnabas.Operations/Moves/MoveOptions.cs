namespace Barnabas.Operations;

/// <summary>The limits of a plan.</summary>
public sealed record MoveOptions
{
    /// <summary>The lowest throttle.</summary>
    public const long BytesPerSecondMin = 100_000;

    /// <summary>The throttle for what each broker sends, and for what it receives.</summary>
    public long BytesPerSecond { get; init; } = 30_000_000;

    /// <summary>No move fills a volume beyond this.</summary>
    public int DiskPercentMax { get; init; } = 90;

    /// <summary>Brokers that get no replicas or leaderships, such as those that were drained before.</summary>
    public IReadOnlyCollection<int> Excluded { get; init; } = [];

    /// <summary>Allows moves after which a partition is in fewer racks.</summary>
    public bool IgnoresRacks { get; init; }

    /// <summary>Changes leaders, and copies nothing.</summary>
    public bool LeadersOnly { get; init; }
}
