namespace Barnabas.Broker;

/// <summary>Limits of a single fetch.</summary>
public sealed record FetchLimits
{
    /// <summary>
    /// <c>fetch.max.bytes</c>: the maximum number of record bytes in a response, whatever the client asks for. The
    /// first batch is sent even if it is larger. Default 55 MiB.
    /// </summary>
    public int BytesMax { get; init; } = 55 * 1024 * 1024;

    /// <summary>Consumers with a rack are sent to a replica in the same rack (KIP-392).</summary>
    public bool PrefersSameRack { get; init; }
}
