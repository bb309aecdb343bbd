using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Gives the transaction coordinator access to the cluster.</summary>
internal sealed class TransactionCluster(
    ClusterView cluster, ProducerIds producerIds, TransactionMarkerChannel markers) : ITransactionCluster
{
    private const string Feature = "transaction.version";

    public short TransactionVersion => cluster.Image.Features.GetValueOrDefault(Feature);

    public bool TryTakeProducerId(out long producerId) => producerIds.TryTake(out producerId);

    public void WriteMarkers(EndedTransaction transaction, IReplyTo<ErrorCode[]> replyTo) =>
        markers.Send(transaction, replyTo);
}
