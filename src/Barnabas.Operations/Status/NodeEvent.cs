namespace Barnabas.Operations;

/// <summary>Something that a broker remembers. Apache Kafka remembers nothing.</summary>
/// <param name="Time">When the reporter learned of it.</param>
/// <param name="Reporter">The broker that has recorded it.</param>
/// <param name="Kind"><c>leader</c>, <c>isr</c>, <c>reassignment</c>, <c>broker</c>, <c>controller</c>, <c>disk</c> or
/// <c>rebalance</c>.</param>
/// <param name="Broker">The broker that it happened to; null if there is none.</param>
/// <param name="Subject">The partitions or the group; empty for other events.</param>
/// <param name="Text">What happened, and why.</param>
public sealed record NodeEvent(
    DateTimeOffset Time, int Reporter, string Kind, int? Broker, string Subject, string Text)
{
    /// <summary>Why the event may mislead; null if no reason is known.</summary>
    public string? Caveat { get; init; }

    /// <summary>The text with its caveat.</summary>
    public string Describe() => Caveat is null ? Text : $"{Text} [{Caveat}]";
}
