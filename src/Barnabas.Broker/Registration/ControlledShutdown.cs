using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Waits for the controller's consent before a broker stops, but only as long as there may be a controller that can
/// give it. On the mailbox of the quorum.
/// </summary>
/// <param name="whenOver">Called when waiting is pointless.</param>
internal sealed class ControlledShutdown(MetadataQuorum quorum, Action whenOver) : TimerItem
{
    /// <summary>
    /// The logs are closed afterwards, so this must be well below the time that the process has for its shutdown. A
    /// controller that cannot write metadata never consents.
    /// </summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// After this many checks without a leader none is expected any more: the other controllers have stopped, too.
    /// </summary>
    private const int LeaderlessChecksMax = 3;

    private MonotonicTime _endsAt;
    private int _leaderlessChecks;

    public void Begin(BrokerLease lease)
    {
        _endsAt = quorum.Mailbox.Now + Timeout;
        quorum.Mailbox.Arm(this, CheckInterval);
        lease.Leave();
    }

    /// <summary>Stops waiting. May be called at any time.</summary>
    public void End() => quorum.Mailbox.Disarm(this);

    public override void Fire()
    {
        _leaderlessChecks = quorum.Leader == BrokerId.None ? _leaderlessChecks + 1 : 0;
        if (_leaderlessChecks >= LeaderlessChecksMax || quorum.Mailbox.Now >= _endsAt)
        {
            whenOver();
        }
        else
        {
            quorum.Mailbox.Arm(this, CheckInterval);
        }
    }
}
