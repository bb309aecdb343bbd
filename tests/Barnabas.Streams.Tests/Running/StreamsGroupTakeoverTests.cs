namespace Barnabas.Streams.Tests;

/// <summary>The coordinator divides the tasks (KIP-1071).</summary>
[Trait("Suite", "Faults")]
public sealed class StreamsGroupTakeoverTests(StreamsGroupCluster cluster)
    : TakeoverTests(cluster, StreamsGroupProtocol.Streams), IClassFixture<StreamsGroupCluster>;
