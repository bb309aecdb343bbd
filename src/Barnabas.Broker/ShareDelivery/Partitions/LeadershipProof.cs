using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// A broker that may have been replaced without knowing it writes the share state before it delivers (I-108). A write
/// that succeeds proves that no later leader had loaded the state when it began. Under the share partition's lock.
/// </summary>
internal sealed class LeadershipProof(Partition partition)
{
    private MonotonicTime _writeBeganAt;
    private MonotonicTime _provenAt;

    public bool NeedsWrite { get; private set; }

    /// <summary>True if a fetch may be served. Otherwise it has to wait for a write.</summary>
    public bool TryAdmit(MonotonicTime requestedAt, MonotonicTime now)
    {
        if (requestedAt <= _provenAt || partition.IsConfirmed(now))
        {
            return true;
        }

        NeedsWrite = true;
        return false;
    }

    public void BeginWrite(MonotonicTime now) => _writeBeganAt = now;

    public void OnWritten() => (NeedsWrite, _provenAt) = (false, _writeBeganAt);
}
