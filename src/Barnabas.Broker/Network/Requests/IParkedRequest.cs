namespace Barnabas.Broker;

/// <summary>An unanswered request that waits for something: records, followers or a flush.</summary>
internal interface IParkedRequest
{
    /// <summary>
    /// Memory in use while it waits, besides the frame of the request, which may be much smaller. It counts towards
    /// <see cref="ConnectionLimits.InFlightBytesMax"/>.
    /// </summary>
    int HeldBytes => 0;

    /// <summary>
    /// The connection was closed: stops waiting, releases all resources and ends the request without a response. On the
    /// connection's reactor.
    /// </summary>
    void Cancel();
}
