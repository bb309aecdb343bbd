using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>A topic that is written and read during the run, and never deleted.</summary>
internal sealed class TopicLedger
{
    public TopicLedger(string name, int partitions, bool flushesEach, bool hasRetention, Findings findings)
    {
        Name = name;
        FlushesEach = flushesEach;
        HasRetention = hasRetention;
        Partitions = [.. Enumerable.Range(0, partitions).Select(number => new PartitionLedger(this, number, findings))];
    }

    public string Name { get; }

    /// <summary>With <c>flush.messages=1</c>, acknowledged records also survive a power failure.</summary>
    public bool FlushesEach { get; }

    public bool HasRetention { get; }

    public IReadOnlyList<PartitionLedger> Partitions { get; }

    /// <summary>Set when the topic is created.</summary>
    public Uuid Id { get; set; }

    public Dictionary<string, string> Configs { get; } = [];
}
