using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// Sends produce requests. Turns the response, or the reason why there is none, into the results of the batches.
/// </summary>
/// <param name="options">The options of the producer.</param>
/// <param name="completed">Called once for each request, on any thread.</param>
/// <param name="failed">Called if <paramref name="completed"/> throws.</param>
internal sealed class ProduceExchange(
    ProducerOptions options, Action<ProduceCommand, BatchResult[]> completed, Action<Exception> failed)
{
    /// <inheritdoc cref="ProduceRequests.Encode" path="/param"/>
    /// <param name="connection">Null if the connection was lost just before.</param>
    public void Send(ProduceCommand command, ClusterSnapshot cluster, KafkaConnection? connection, bool addsPartitions)
    {
        (ProduceRequest request, short highest) =
            ProduceRequests.Encode(command, cluster, options, addsPartitions);
        try
        {
            if (connection is null)
            {
                throw new KafkaException(ErrorCode.NetworkException, "the connection was lost just before sending");
            }

            _ = options.Acks == Acks.None
                ? CompleteOnWriteAsync(command, connection.SendOneWayAsync<ProduceResponse>(request, highest))
                : ReceiveAsync(command, request, connection.SendAsync<ProduceResponse>(request, highest, inline: true));
        }
        catch (KafkaException error)
        {
            Complete(command, AllOf(command, error));
        }
    }

    private async Task ReceiveAsync(ProduceCommand command, ProduceRequest request, Task<ProduceResponse> result)
    {
        BatchResult[] results;
        try
        {
            results = ProduceRequests.Decode(command, request, await result.ConfigureAwait(false));
        }
        catch (KafkaException error)
        {
            results = AllOf(command, error);
        }

        Complete(command, results);
    }

    private async Task CompleteOnWriteAsync(ProduceCommand command, Task written)
    {
        BatchResult[] results;
        try
        {
            await written.ConfigureAwait(false);
            results = AllOf(command, error: null);
        }
        catch (KafkaException error)
        {
            results = AllOf(command, error);
        }

        Complete(command, results);
    }

    private void Complete(ProduceCommand command, BatchResult[] results)
    {
        try
        {
            completed(command, results);
        }
        catch (Exception error)
        {
            failed(error);
        }
    }

    private static BatchResult[] AllOf(ProduceCommand command, KafkaException? error)
    {
        BatchResult[] results = new BatchResult[command.Batches.Count];
        BatchResult result = new(error?.ErrorCode ?? ErrorCode.None, Message: error?.Message);
        Array.Fill(results, result with { IsFailover = error is { IsFailover: true } });
        return results;
    }
}
