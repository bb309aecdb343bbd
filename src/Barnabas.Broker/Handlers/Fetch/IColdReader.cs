namespace Barnabas.Broker;

/// <summary>A request that uses a <see cref="ColdRead"/>.</summary>
internal interface IColdReader : IParkedRequest
{
    /// <summary>Passes the regions that it needs to <see cref="ColdRead.Load"/>. On a mailbox that may wait.</summary>
    void Warm(byte[] buffer);

    /// <summary>
    /// Reads again, on its reactor. If the records were evicted in the meantime, the reactor waits for the device, so
    /// that a request cannot go back and forth for ever on a machine that is short of memory.
    /// </summary>
    void OnWarm();
}
