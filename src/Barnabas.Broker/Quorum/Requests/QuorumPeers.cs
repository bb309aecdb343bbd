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
    VoterDisks disks,
    IMailbox mailbox,
    Action<Action<QuorumMember, MonotonicTime>> turn,
    PeerTraffic traffic) : IQuorumPeers
{
    /// <summary>How long a leader may delay the response to a fetch if there are no new records.</summary>
    private static readonly TimeSpan FetchWait = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<(BrokerId Node, bool TakesAnyNode, bool IsSpare), PeerChannel> _channels = [];
    private bool _isVoter;

    /// <inheritdoc cref="MetadataQuorum.FetchesOnSpareReactor"/>
    public bool FetchesOnSpareReactor { get; init; }

    public void Update(VoterSet voters)
    {
        _isVoter = voters.Contains(self);
        addresses.Update(voters);
    }

    public void Send(QuorumRequest request, long position)
    {
        string cluster = options.Controller.ClusterId;
        switch (request)
        {
            case QuorumRequest.Vote vote:
                Call<VoteResponse>(request, VoteMessages.ToRequest(vote, self, cluster), VoteMessages.ToQuorumResponse);
                break;
            case QuorumRequest.BeginEpoch begun:
                Call<BeginQuorumEpochResponse>(
                    request,
                    BeginEpochMessages.ToRequest(begun, self, cluster, options.OwnEndpoints),
                    BeginEpochMessages.ToQuorumResponse);
                break;
            case QuorumRequest.EndEpoch ended:
                Call<EndQuorumEpochResponse>(
                    request, EndEpochMessages.ToRequest(ended, self, cluster), EndEpochMessages.ToQuorumResponse);
                break;
            case QuorumRequest.Fetch fetch:
                TimeSpan wait = fetch.MayWait ? FetchWait : TimeSpan.Zero;
                FetchRequest message = FetchMessages.ToRequest(fetch, self, cluster, wait, options.FetchBytesMax);
                message.IsDiskFull = _isVoter && disks.IsFull(self.Id);
                Call<FetchResponse>(request, message, ReadFetch);
                break;
            case QuorumRequest.FetchSnapshot fetch:
                Call<FetchSnapshotResponse>(
                    request,
                    SnapshotMessages.ToRequest(fetch, self, cluster, position, options.FetchSnapshotBytesMax),
                    SnapshotMessages.ToQuorumResponse);
                break;
        }
    }

    public void RequestVersions(Voter voter)
    {
        VoterEndpoint endpoint = voter.EndpointOf(options.ListenerName)!.Value;
        PeerChannel channel = network.Open(
            "quorum", () => new PeerAddress(voter.Key.Id, endpoint.Host, endpoint.Port, PeerListener.Controller));
        ApiVersionsRequest request = PeerVersions.NewRequest();
        channel.Send(new PeerCall<ApiVersionsResponse>(request, options.RequestTimeout, mailbox, result =>
        {
            network.Close(channel);
            turn((member, now) => member.Voters.OnVersions(voter.Key.Id, LevelsOf(result.Response), now));
        }));
    }

    public void Notify(BrokerId leader, IApiMessage request)
    {
        PeerChannel channel = ChannelTo(leader, takesAnyNode: false);
        switch (request)
        {
            case UpdateRaftVoterRequest update:
                Send<UpdateRaftVoterResponse>((member, response) =>
                    member.OwnVote.OnUpdated(update.CurrentLeaderEpoch, (ErrorCode)response.ErrorCode));
                break;
            case AddRaftVoterRequest: Send<AddRaftVoterResponse>(static (_, _) => { }); break;
            case RemoveRaftVoterRequest: Send<RemoveRaftVoterResponse>(static (_, _) => { }); break;
        }

        void Send<TResponse>(Action<QuorumMember, TResponse> onResponse)
            where TResponse : class, IMessage<TResponse>, new() =>
            channel.Send(new PeerCall<TResponse>(request, options.RequestTimeout, mailbox, result =>
            {
                if (result.HasResponse)
                {
                    turn((member, _) => onResponse(member, result.Response));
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

    private QuorumResponse ReadFetch(FetchResponse response)
    {
        if (response.TestDisk && _isVoter)
        {
            disks.Test();
        }

        return FetchMessages.ToQuorumResponse(response);
    }

    private void Call<TResponse>(QuorumRequest request, IApiMessage message, Func<TResponse, QuorumResponse> read)
        where TResponse : class, IMessage<TResponse>, new()
    {
        // Not the votes: a node with blocked reactors could not serve as the leader.
        bool isSpare = request is QuorumRequest.Fetch or QuorumRequest.FetchSnapshot && FetchesOnSpareReactor;
        PeerChannel channel = ChannelTo(request.To, IsBrokersSearch(request), isSpare);
        channel.Send(new PeerCall<TResponse>(message, options.RequestTimeout, mailbox, result => turn((member, now) =>
        {
            if (result.HasResponse)
            {
                OnResponse(member, channel, request, read(result.Response), now);
                return;
            }

            PeerFailureKind kind = result.Failure.Kind;
            if (kind is PeerFailureKind.OtherNode or PeerFailureKind.OtherCluster)
            {
                member.Reach.OnWrongNode(request.To, kind == PeerFailureKind.OtherCluster);
            }
            else if (kind is PeerFailureKind.Refused or PeerFailureKind.Unreachable)
            {
                member.Reach.OnNoWrongNode(request.To);
            }

            member.Replica.Take(new QuorumInput.Failed(request, FailureOf(kind)), now);
        })));
    }

    private void OnResponse(
        QuorumMember member, PeerChannel channel, QuorumRequest request, QuorumResponse response, MonotonicTime now)
    {
        // From the right node, InvalidVoterKey means that it has a new disk.
        bool isOfOtherCluster = response.Reply.Error == ErrorCode.InconsistentClusterId;
        if (isOfOtherCluster || (response.Reply.Error == ErrorCode.InvalidVoterKey && !channel.IsVerified))
        {
            member.Reach.OnWrongNode(request.To, isOfOtherCluster);
            channel.Distrust();
        }
        else if (channel.IsVerified || response.Reply.Error == ErrorCode.None)
        {
            member.Reach.OnNoWrongNode(request.To);
        }

        if (response.Leader is { } leader)
        {
            addresses.Learn(response.Reply.Leader, leader);
        }

        member.Replica.Take(new QuorumInput.ResponseReceived(request, response.Reply), response, now);
    }

    /// <summary>
    /// A broker may ask any controller for the leader, as it asks a bootstrap server. So it finds the leader even if
    /// the ids in its <c>controller.quorum.voters</c> are wrong, as in Apache Kafka.
    /// </summary>
    private bool IsBrokersSearch(QuorumRequest request) =>
        request is QuorumRequest.Fetch { MayWait: false, IsCheck: false }
        && options.StaticVoters is { } voters
        && voters.Find(self.Id) is null;

    private PeerChannel ChannelTo(BrokerId node, bool takesAnyNode, bool isSpare = false)
    {
        if (!_channels.TryGetValue((node, takesAnyNode, isSpare), out PeerChannel? channel))
        {
            BrokerId expected = takesAnyNode ? BrokerId.None : node;
            PeerAddress? Address() => addresses.Find(node) is { } endpoint
                ? new PeerAddress(expected, endpoint.Host, endpoint.Port, PeerListener.Controller)
                : null;
            channel = isSpare ? network.OpenOnSpare("quorum", Address) : network.Open("quorum", Address);
            channel.Traffic = traffic;
            _channels.Add((node, takesAnyNode, isSpare), channel);
        }

        return channel;
    }
}
