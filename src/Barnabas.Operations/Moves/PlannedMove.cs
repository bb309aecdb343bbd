using System.Text.Json.Serialization;
using Barnabas.Kernel;

namespace Barnabas.Operations;

/// <summary>A change of the replicas of a partition. Both lists begin with the preferred leader.</summary>
/// <param name="Bytes">What has to be copied.</param>
public sealed record PlannedMove(
    string Topic, int Partition, MoveKind Kind, IReadOnlyList<int> From, IReadOnlyList<int> To, long Bytes,
    string Reason)
{
    /// <summary>An earlier run has started it.</summary>
    public bool IsResumed { get; init; }

    [JsonIgnore]
    public TopicPartition Id => new(Topic, Partition);

    /// <summary>The brokers that get a new replica.</summary>
    public IEnumerable<int> Targets() => To.Except(From);
}
