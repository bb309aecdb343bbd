using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>A request that waits for share partitions. It is called on any thread, and must only post work.</summary>
internal interface IShareRequest
{
    /// <summary>There may be records to acquire, or the share partition was closed.</summary>
    void Wake();

    /// <summary>The acknowledgements with this number were stored, or taken back. Called once for each.</summary>
    void OnStored(int number, ErrorCode error, string? message);
}
