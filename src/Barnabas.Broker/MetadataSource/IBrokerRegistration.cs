using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The membership of this node's broker in the cluster. On the mailbox of the metadata source.</summary>
internal interface IBrokerRegistration
{
    /// <summary>The broker epoch; -1 until the broker is registered.</summary>
    long Epoch { get; }

    /// <summary>Registers the broker and keeps it registered. It stays fenced until <see cref="MarkReady"/>.</summary>
    void Start();

    /// <summary>The broker is ready to serve and wants to be unfenced.</summary>
    void MarkReady();

    /// <summary>Reports a failed log directory.</summary>
    void ReportOffline(Uuid directory);

    /// <summary>Other log directories than before take no new replicas.</summary>
    void ReportCordoned();

    /// <summary>Reports this broker's logs of all partitions that have no leader.</summary>
    void ReportLogs(BrokerHeartbeatRequest.ReplicaLog[] logs);

    /// <summary>Begins the controlled shutdown; it ends with <see cref="IRegistrationListener.OnMayStop"/>.</summary>
    void Leave();

    void Stop();
}
