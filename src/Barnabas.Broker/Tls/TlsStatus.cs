using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The state of TLS on one listener, or towards ZooKeeper.</summary>
/// <param name="Parameters">Those in use.</param>
/// <param name="IsChangeRefused">The files or the dynamic configuration differ, and cannot be used.</param>
public sealed record TlsStatus(
    string Name, TlsParameters Parameters, long Handshakes, long Failures, bool IsChangeRefused);
