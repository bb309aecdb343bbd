using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>One connection of the pool: being opened, open, or failed and to be replaced.</summary>
/// <param name="attempt">Ends the opening.</param>
/// <param name="connectsAt">When the opening begins, after the backoff.</param>
internal sealed class ConnectionSlot(
    BrokerAddress address,
    Task<KafkaConnection> opening,
    int failures,
    CancellationTokenSource attempt,
    MonotonicTime connectsAt)
{
    public BrokerAddress Address { get; } = address;

    public Task<KafkaConnection> Opening { get; } = opening;

    public bool IsUsable => !Opening.IsCompleted || (Opening.IsCompletedSuccessfully && Opening.Result.IsOpen);

    /// <summary>
    /// The number of consecutive failures that the next attempt starts with: one more than before if this attempt
    /// failed, one if the connection was open and has been lost, none if it was retired.
    /// </summary>
    public int FailuresBefore => Opening.IsCompletedSuccessfully switch
    {
        false => Math.Min(failures + 1, 30),
        true when Opening.Result.IsRetired => 0,
        true => 1,
    };

    /// <summary>Null if the broker owes nothing.</summary>
    public ResponseWait? Wait => Opening switch
    {
        { IsCompleted: false } => new ResponseWait(connectsAt, ResponseWait.Default),
        { IsCompletedSuccessfully: true } => Opening.Result.Wait,
        _ => null,
    };

    public static KafkaException Abandoned(BrokerAddress address) =>
        new(ErrorCode.NetworkException, $"{address} does not respond, and has left the in-sync replicas")
        {
            IsFailover = true,
        };

    /// <summary>Fails the opening or the pending requests with a retriable error.</summary>
    public void Abandon()
    {
        if (Opening.IsCompletedSuccessfully)
        {
            Opening.Result.Close(Abandoned(Address));
        }
        else
        {
            attempt.Cancel();
        }
    }
}
