using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// Everything through which a node reaches the outside world. With the real implementations it is a process; with the
/// simulated ones it runs in a single thread and can be repeated exactly by its seed.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeSeams(
    TimeProvider Time,
    IEntropy Entropy,
    IDisk Disk,
    INetwork Network,
    IScheduler Scheduler)
{
    /// <summary>Null if there is no TLS, as in simulations.</summary>
    public ITlsProvider? Tls { get; init; }

    /// <summary>Null if there is no Kerberos, as in simulations.</summary>
    public IKerberos? Kerberos { get; init; }
}
