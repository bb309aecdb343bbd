using System.Net;

using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Connects a broker with its registration: reports the state of its logs, and acts on its epoch and fencing. Created
/// when the listeners are open. On the metadata mailbox.
/// </summary>
internal sealed class BrokerLifecycle : IRegistrationListener
{
    private readonly ReplicaServices _replicas;
    private readonly LogHousekeeping _housekeeping;
    private readonly IBrokerRegistration _registration;
    private long _recordedEpoch = -1;

    /// <param name="endpoints">The open listeners with their actual ports.</param>
    public BrokerLifecycle(
        IMetadataSource source,
        ReplicaServices replicas,
        LogHousekeeping housekeeping,
        IReadOnlyList<(string Name, IPEndPoint Local)> endpoints)
    {
        _replicas = replicas;
        _housekeeping = housekeeping;
        _registration = source.CreateRegistration(endpoints, this);
    }

    /// <summary>See <see cref="IRegistrationListener.OnUnfenced"/>.</summary>
    public required Action Unfenced { get; init; }

    /// <summary>See <see cref="IRegistrationListener.OnMayStop"/>.</summary>
    public required Action MayStop { get; init; }

    /// <summary>-1 until the broker is registered.</summary>
    public long Epoch => _registration.Epoch;

    public void Start()
    {
        _replicas.Configs.CordonChanged = _registration.ReportCordoned;
        foreach (LogDirectory directory in _replicas.Directories.All.Where(static d => d.OfflineReason is not null))
        {
            ReportOffline(directory);
        }

        _replicas.Reports.Changed = _registration.ReportLogs;
        _replicas.Reports.Publish();
        _registration.Start();
        // Once unfenced, the broker could be elected for a replica that it has lost.
        _replicas.OfflineLeaders.WhenReported(() => _replicas.Assignments.WhenAcknowledged(_registration.MarkReady));
    }

    public void ReportOffline(LogDirectory directory) => _registration.ReportOffline(directory.Id);

    /// <summary>Begins the controlled shutdown.</summary>
    public void Leave()
    {
        _replicas.Brokers.IsLeaving = true;
        _registration.Leave();
    }

    public void Stop()
    {
        _replicas.Unwritable.Stop();
        _replicas.Yielding.Stop();
        _replicas.OfflineLeaders.Stop();
        _registration.Stop();
    }

    public void OnEpoch(long epoch)
    {
        _replicas.Assignments.OnRegistered(epoch);
        if (epoch >= 0 && epoch != _recordedEpoch)
        {
            _recordedEpoch = epoch;
            _housekeeping.RecordBrokerEpoch(epoch);
            _replicas.Reports.OnRegistered(epoch);
        }
    }

    public void OnUnfenced() => Unfenced();

    public void OnConfirmed(MonotonicTime until) => _replicas.Brokers.ConfirmedUntil = until;

    public void OnMayStop() => _replicas.OfflineLeaders.Leave(MayStop);
}
