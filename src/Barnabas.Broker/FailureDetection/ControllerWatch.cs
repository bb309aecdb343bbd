using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// Pings the active controller, and notifies this node's member of the quorum when it has fallen silent. A voter then
/// asks for pre-votes, which only others with the same finding grant. On one mailbox.
/// </summary>
/// <param name="timeout"><c>barnabas.silence.timeout.ms</c>.</param>
/// <param name="fetchTimeout"><c>controller.quorum.fetch.timeout.ms</c>, after which the quorum acts by itself.</param>
internal sealed class ControllerWatch(
    BrokerId self,
    MetadataQuorum quorum,
    PeerNetwork network,
    TimeSpan timeout,
    TimeSpan fetchTimeout,
    IMailbox mailbox)
{
    private readonly QuorumLocator _locator = new(quorum, self);

    /// <summary>Kept across elections, so that repeated alarms back off.</summary>
    private AdaptiveTimeout? _silence;
    private Target? _target;

    private enum TargetState
    {
        /// <summary>It has not responded yet.</summary>
        Unknown,
        Watched,

        /// <summary>Apache Kafka or an earlier release, which is left to the timeouts of the quorum.</summary>
        Unsupported,
    }

    public bool IsWatching => _target is not null;

    /// <inheritdoc cref="AdaptiveTimeout.HasExpired"/>
    public void Tick(MonotonicTime now, TimeSpan delay)
    {
        // During an election the previous leader stays the target, so that nobody waits for its vote.
        if (quorum.Leader is var leader && leader != BrokerId.None && leader != (_target?.Id ?? self))
        {
            Follow(leader);
        }

        if (_target is not { State: not TargetState.Unsupported } target)
        {
            return;
        }

        if (!target.IsRequestInFlight)
        {
            Ping(target);
        }

        if (_silence is { } silence
            && silence.HasExpired(now, delay)
            && target.State == TargetState.Watched
            && now < silence.Deadline + fetchTimeout)
        {
            NotifyQuorum(new QuorumInput.LeaderSilent(target.Id, now + -silence.Timeout));
        }
    }

    private void NotifyQuorum(QuorumInput.LeaderSilent silent) =>
        quorum.Query((member, now) => member.Replica.Take(silent, now), static () => { });

    private void Follow(BrokerId leader)
    {
        if (_target is not null)
        {
            network.Close(_target.Channel);
        }

        _target = leader == self ? null : new(leader, network.OpenForPings(self, () => _locator.AddressOf(leader)));
    }

    private void Ping(Target target)
    {
        target.IsRequestInFlight = true;
        ApiVersionsRequest ping = PeerVersions.NewRequest();
        ping.IsPing = true;
        target.Channel.Send(new PeerCall<ApiVersionsResponse>(ping, timeout * 4, mailbox, result =>
        {
            target.IsRequestInFlight = false;
            if (result.HasResponse && target == _target)
            {
                target.State = result.Response is { ErrorCode: 0, ApiKeys.Count: 0 }
                    ? TargetState.Watched
                    : TargetState.Unsupported;
                (_silence ??= new AdaptiveTimeout(timeout, mailbox.Now)).OnHeard(mailbox.Now);
            }
        }));
    }

    private sealed class Target(BrokerId id, PeerChannel channel)
    {
        public BrokerId Id => id;

        public PeerChannel Channel => channel;

        public TargetState State { get; set; }

        public bool IsRequestInFlight { get; set; }
    }
}
