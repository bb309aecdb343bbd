using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// Sends the requests of this replica over the network, and passes the responses to the quorum's mailbox. A fetch that
/// waits at the leader delays later responses of its connection, so the quorum has connections of its own. On the
/// quorum's mailbox.
/// </summary>
/// <param name="turn">Runs an action on the quorum's mailbox and then a turn.</param>
internal sealed class QuorumPeers(
    MetadataQuorumOptions options,
    ReplicaKey self,
    PeerNetwork network,
    QuorumAddresses addresses,
    IMailbox mailbox,
    Action<Action<QuorumMember, MonotonicTime>> turn) : IQuorumPeers
{
    /// <summary>How long a leader may delay the response to a fetch if there are no new records.</summary>
    private static readonly TimeSpan FetchWait = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<BrokerId, PeerChannel> _channels = [];

    public void Update(VoterSet voters) => addresses.Update(voters);

    public void Send(QuorumRequest request, long position)
    {
        string cluster = options.Controller.ClusterId;
        switch (request)
        {
            case QuorumRequest.Vote vote:
                Call<VoteResponse>(request, VoteMessages.ToRequest(vote, self, cluster), VoteMessages.ToAnswer);
                break;
            case QuorumRequest.BeginEpoch begun:
                Call<BeginQuorumEpochResponse>(
                    request,
                    BeginEpochMessages.ToRequest(begun, self, cluster, options.OwnEndpoints),
                    BeginEpochMessages.ToAnswer);
                break;
            case QuorumRequest.EndEpoch ended:
                Call<EndQuorumEpochResponse>(
                    request, EndEpochMessages.ToRequest(ended, self, cluster), EndEpochMessages.ToAnswer);
                break;
            case QuorumRequest.Fetch fetch:
                TimeSpan wait = fetch.MayWait ? FetchWait : TimeSpan.Zero;
                Call<FetchResponse>(
                    request,
                    FetchMessages.ToRequest(fetch, self, cluster, wait, options.FetchBytesMax),
                    FetchMessages.ToAnswer);
                break;
            case QuorumRequest.FetchSnapshot fetch:
                Call<FetchSnapshotResponse>(
                    request,
                    SnapshotMessages.ToRequest(fetch, self, cluster, position, options.FetchSnapshotBytesMax),
                    SnapshotMessages.ToAnswer);
                break;
        }
    }

    public void AskVersions(Voter voter)
    {
        VoterEndpoint endpoint = voter.EndpointOf(options.ListenerName)!.Value;
        PeerChannel channel = network.Open(
            "quorum", () => new PeerAddress(endpoint.Host, endpoint.Port, PeerListener.Controller));
        ApiVersionsRequest request = new() { ClientSoftwareName = "barnabas", ClientSoftwareVersion = "node" };
        channel.Send(new PeerCall<ApiVersionsResponse>(request, options.RequestTimeout, mailbox, answer =>
        {
            network.Close(channel);
            turn((member, now) => member.Voters.OnVersions(voter.Key.Id, LevelsOf(answer.Response), now));
        }));
    }

    public void Tell(BrokerId leader, IApiMessage request)
    {
        PeerChannel channel = ChannelTo(leader);
        switch (request)
        {
            case UpdateRaftVoterRequest update:
                Send<UpdateRaftVoterResponse>((member, answer) =>
                    member.OwnVote.OnUpdated(update.CurrentLeaderEpoch, (ErrorCode)answer.ErrorCode));
                break;
            case AddRaftVoterRequest: Send<AddRaftVoterResponse>(static (_, _) => { }); break;
            case RemoveRaftVoterRequest: Send<RemoveRaftVoterResponse>(static (_, _) => { }); break;
        }

        void Send<TResponse>(Action<QuorumMember, TResponse> whenAnswered)
            where TResponse : class, IMessage<TResponse>, new() =>
            channel.Send(new PeerCall<TResponse>(request, options.RequestTimeout, mailbox, answer =>
            {
                if (answer.HasResponse)
                {
                    turn((member, _) => whenAnswered(member, answer.Response));
                }
            }));
    }

    private static (short Min, short Max)? LevelsOf(ApiVersionsResponse? response)
    {
        if (response is null || response.ErrorCode != 0)
        {
            return null;
        }

        foreach (ApiVersionsResponse.SupportedFeatureKey feature in response.SupportedFeatures)
        {
            if (feature.Name == Metadata.Feature.KRaftVersionName)
            {
                return (feature.MinVersion, feature.MaxVersion);
            }
        }

        return (0, 0);
    }

    private static RequestFailure FailureOf(PeerFailureKind kind) => kind switch
    {
        PeerFailureKind.Refused => RequestFailure.Refused,
        PeerFailureKind.Disconnected => RequestFailure.Disconnected,
        PeerFailureKind.Unsupported => RequestFailure.Unsupported,
        _ => RequestFailure.NoAnswer,
    };

    private void Call<TResponse>(QuorumRequest request, IApiMessage message, Func<TResponse, QuorumAnswer> read)
        where TResponse : class, IMessage<TResponse>, new() =>
        ChannelTo(request.To).Send(new PeerCall<TResponse>(message, options.RequestTimeout, mailbox, answer =>
            turn((member, now) =>
            {
                if (!answer.HasResponse)
                {
                    member.Replica.Take(new QuorumInput.Failed(request, FailureOf(answer.Failure.Kind)), now);
                    return;
                }

                QuorumAnswer taken = read(answer.Response);
                member.Reach.OnAnswer(request.To, taken.Reply.Error);
                if (taken.Leader is { } leader)
                {
                    addresses.Learn(taken.Reply.Leader, leader);
                }

                member.Replica.Take(new QuorumInput.Answered(request, taken.Reply), taken, now);
            })));

    private PeerChannel ChannelTo(BrokerId node)
    {
        if (!_channels.TryGetValue(node, out PeerChannel? channel))
        {
            channel = network.Open(
                "quorum",
                () => addresses.Find(node) is { } endpoint
                    ? new PeerAddress(endpoint.Host, endpoint.Port, PeerListener.Controller)
                    : null);
            _channels.Add(node, channel);
        }

        return channel;
    }
}
