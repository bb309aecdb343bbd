using System.Collections.Immutable;

using Barnabas.Kernel;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// The endpoints of the other controllers: bootstrap servers from the configuration, voters from their set, and the
/// leader also from responses, because an observer may not know the voters yet. Written on the quorum's mailbox, read
/// from any thread.
/// </summary>
internal sealed class QuorumAddresses(MetadataQuorumOptions options)
{
    private const int FirstBootstrapServer = -2;

    private ImmutableDictionary<BrokerId, VoterEndpoint> _voters = ImmutableDictionary<BrokerId, VoterEndpoint>.Empty;
    private VoterSet? _set;
    private volatile LeaderAddress? _announced;

    public IEnumerable<BrokerId> Voters => Volatile.Read(ref _voters).Keys;

    /// <summary>Null if unknown.</summary>
    public VoterEndpoint? Find(BrokerId node)
    {
        if (node.Value <= FirstBootstrapServer)
        {
            return options.BootstrapServers[FirstBootstrapServer - node.Value];
        }

        if (node == options.Controller.NodeId && options.OwnEndpoints.Count > 0)
        {
            return options.OwnEndpoints[0];
        }

        return _announced is { } reported && reported.Leader == node ? reported.Endpoint
            : Volatile.Read(ref _voters).TryGetValue(node, out VoterEndpoint endpoint) ? endpoint
            : null;
    }

    public void Update(VoterSet voters)
    {
        if (!ReferenceEquals(voters, _set))
        {
            _set = voters;
            Volatile.Write(
                ref _voters,
                voters.Voters
                    .Where(static voter => voter.Endpoints.Length > 0)
                    .ToImmutableDictionary(
                        static voter => voter.Key.Id, voter => voter.EndpointOf(options.ListenerName)!.Value));
        }
    }

    /// <summary>The leader or another node has named the leader's address.</summary>
    public void Learn(BrokerId leader, VoterEndpoint endpoint)
    {
        LeaderAddress? reported = _announced;
        if (reported is null || reported.Leader != leader || reported.Endpoint != endpoint)
        {
            _announced = new LeaderAddress(leader, endpoint);
        }
    }

    /// <summary>A class, so that no reader sees the id of one leader with the address of another.</summary>
    private sealed record LeaderAddress(BrokerId Leader, VoterEndpoint Endpoint);
}
