using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Finds the active controller for heartbeats. With blocked reactors the quorum loses track of it, so a broker that has
/// to keep its session then asks the voters in turn. On the mailbox of the heartbeats.
/// </summary>
/// <param name="mustStay">See <see cref="OffsetsTakeover.MustStay"/>.</param>
internal sealed class HeartbeatLocator(MetadataQuorum quorum, BrokerId self, Func<bool> mustStay) : IControllerLocator
{
    private readonly QuorumLocator _known = new(quorum, self);
    private BrokerId _candidate = BrokerId.None;

    public BrokerId Leader
    {
        get
        {
            BrokerId leader = quorum.Leader;
            if (quorum.IsInContact || !mustStay())
            {
                return _candidate = leader;
            }

            if (_candidate == BrokerId.None || _candidate == self)
            {
                OnMissed(_candidate);
            }

            return _candidate;
        }
    }

    public string? UnavailableReason => _known.UnavailableReason;

    public PeerAddress? AddressOf(BrokerId controller) => _known.AddressOf(controller);

    public bool TrySubmitHere(ControllerCommand command, WorkItem whenDone, IMailbox mailbox) =>
        _known.TrySubmitHere(command, whenDone, mailbox);

    public void OnMissed(BrokerId requested)
    {
        List<BrokerId> others = [.. quorum.Voters.Where(voter => voter != self).OrderBy(static voter => voter.Value)];
        if (requested == _candidate && others.Count > 0)
        {
            _candidate = others[(others.IndexOf(requested) + 1) % others.Count];
        }
    }
}
