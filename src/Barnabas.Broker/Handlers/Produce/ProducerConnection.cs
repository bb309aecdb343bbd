using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// What keeps the Produce requests of a connection in order. Only connections with transactions or with a refused batch
/// have one.
/// </summary>
internal sealed class ProducerConnection
{
    /// <summary>Until then, a batch may follow one for a partition that did not exist here yet.</summary>
    public MonotonicTime FollowsRefusalUntil { get; set; }

    /// <summary>The transactional requests that wait for their coordinator. From any thread.</summary>
    public VerifiedProduceQueue Queue { get; } = new();

    public static ProducerConnection? Find(Connection connection) => (ProducerConnection?)connection.HandlerState;

    public static ProducerConnection Of(Connection connection) => connection.EnsureHandlerState<ProducerConnection>();
}
