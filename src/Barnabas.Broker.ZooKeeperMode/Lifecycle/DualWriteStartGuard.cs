using Barnabas.Metadata;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Holds back the clients and the retention of a broker that starts in dual write, until a controller has updated it.
/// Before that the tree may lack revocations or a longer retention, because it is from a backup or lags behind the
/// quorum. On the metadata mailbox.
/// </summary>
internal sealed class DualWriteStartGuard
{
    private readonly NodeRuntime _runtime;
    private readonly RequestDispatcher _handlers;
    private readonly ZooKeeperMetadataSource _source;
    private volatile MetadataImage? _atStart;

    public DualWriteStartGuard(NodeRuntime runtime, RequestDispatcher handlers, ZooKeeperMetadataSource source)
    {
        (_runtime, _handlers, _source, _atStart) = (runtime, handlers, source, source.Image);
        handlers.IsRestricted = true;
        runtime.ClientSuspension = new Refusal(
            "migration",
            "the broker is starting during a migration, and admits clients once a controller has confirmed its users "
            + "and ACLs. If this lasts, see 'barnabas migration status'");
    }

    public bool IsWaiting => _atStart is not null;

    /// <summary>An update would not end the wait, so the broker must not lead. From any thread.</summary>
    public bool IsBlocked => IsWaiting && _source.Access != TreeAccess.Connected;

    public required Action CaughtUp { get; init; }

    /// <summary>A quorum updates the brokers after it has written the tree.</summary>
    public void OnUpdated()
    {
        if (IsWaiting)
        {
            _source.Entities.CatchUp(new Dictionary<string, long>(), OnCaughtUp);
        }
    }

    private void OnCaughtUp()
    {
        if (_atStart is not { } before)
        {
            return;
        }

        _atStart = null;
        CaughtUp();
        MetadataImage now = _source.Image;
        if (before.ScramCredentials == now.ScramCredentials && before.DelegationTokens == now.DelegationTokens)
        {
            Admit();
        }
        else
        {
            // The listeners for other nodes were open.
            _runtime.EndLogins(Admit);
        }
    }

    private void Admit() => (_handlers.IsRestricted, _runtime.ClientSuspension) = (false, null);
}
