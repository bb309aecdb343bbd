using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The controlled shutdown: asks the controller to move this broker's leaderships, until none is left or waiting is
/// pointless. On the metadata mailbox.
/// </summary>
/// <param name="quorum">Null unless the broker takes part in a migration.</param>
/// <param name="whenOver">May be called more than once.</param>
internal sealed class LeadershipHandover(
    IControllerChannel controller,
    ClusterBrokers brokers,
    QuorumMembership? quorum,
    BrokerId self,
    IMailbox mailbox,
    Action whenOver) : TimerItem
{
    /// <summary>How long a follower that is catching up may take to become the successor.</summary>
    private static readonly TimeSpan SuccessorWait = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private MonotonicTime _began;
    private MonotonicTime _nextRequest;
    private bool _isRequestInFlight;
    private bool _isDone;
    private bool _isEnded;

    public void Begin()
    {
        _began = _nextRequest = mailbox.Now;
        // Also under a controller in ZooKeeper, so that the next process need not wait for this one's session.
        quorum?.Leave();
        Fire();
    }

    public void End()
    {
        _isEnded = true;
        mailbox.Disarm(this);
    }

    public override void Fire()
    {
        TimeSpan waited = mailbox.Now - _began;
        bool hasLeftQuorum = quorum is not { IsLeaving: true };
        bool isOver = brokers.Controller.IsKRaft
            ? hasLeftQuorum
            : (_isDone || !brokers.HasOthers) && (hasLeftQuorum || waited >= SuccessorWait);
        if (isOver || waited >= ControlledShutdown.Timeout)
        {
            whenOver();
            return;
        }

        mailbox.Arm(this, Pause);
        if (!_isRequestInFlight && !_isDone && !brokers.Controller.IsKRaft && mailbox.Now >= _nextRequest)
        {
            _isRequestInFlight = true;
            ControlledShutdownCommand command =
                new(new ControlledShutdownRequest { BrokerId = self.Value, BrokerEpoch = brokers.OwnEpoch });
            controller.Submit(command, new ActionItem(() => OnResponse(command)), mailbox);
        }
    }

    private void OnResponse(ControlledShutdownCommand command)
    {
        _isRequestInFlight = false;
        _nextRequest = mailbox.Now + (10 * Pause);
        _isDone = (command.Error == ErrorCode.None && command.Response.RemainingPartitions.Count == 0)
            || mailbox.Now - _began >= SuccessorWait;
        if (!_isEnded)
        {
            Fire();
        }
    }
}
