using System.Net;

using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>What brokers ask of the controller, for themselves and for their clients.</summary>
public sealed class ControllerApiTests : OneNodeTests
{
    [Fact]
    public void A_heartbeat_of_another_registration_is_refused()
    {
        using RawConnection controller = RawConnection.To(Node.ControllerPort);
        BrokerHeartbeatRequest request = new() { BrokerId = 1, BrokerEpoch = 7 };
        Assert.Equal(
            ErrorCode.StaleBrokerEpoch,
            (ErrorCode)controller.Ask<BrokerHeartbeatResponse>(request, 1).ErrorCode);
    }

    [Fact]
    public void A_second_broker_with_the_same_id_or_of_another_cluster_is_turned_away_and_told_of()
    {
        using RawConnection controller = RawConnection.To(Node.ControllerPort);
        BrokerRegistrationRequest request = new()
        {
            BrokerId = 1,
            ClusterId = TestNode.ClusterId,
            IncarnationId = new Uuid(1, 2),
        };
        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, Register());
        Assert.Equal(ErrorCode.DuplicateBrokerRegistration, Register());
        request.ClusterId = "another";
        Assert.Equal(ErrorCode.InconsistentClusterId, Register());
        Assert.Equal(
            [
                "Broker 1 at 127.0.0.1 was turned away: Another incarnation of broker 1 holds a session.",
                $"Broker 1 at 127.0.0.1 was turned away: Expected cluster ID {TestNode.ClusterId}, but got cluster ID "
                    + "another",
            ],
            Node.Events.RefusedPeers);

        ErrorCode Register() => (ErrorCode)controller.Ask<BrokerRegistrationResponse>(request, 4).ErrorCode;
    }

    [Fact]
    public void A_request_in_an_envelope_is_answered_in_an_envelope()
    {
        using RawConnection controller = RawConnection.To(Node.ControllerPort);
        CreateTopicsRequest create = new()
        {
            Topics = [new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 }],
            TimeoutMs = 10_000,
        };
        RequestContext context = new(KafkaPrincipal.Anonymous, "PLAINTEXT", IPAddress.Loopback);
        EnvelopeRequest envelope = new ForwardedClient(7, "client", context).Wrap(create);
        EnvelopeResponse answer = controller.Ask<EnvelopeResponse>(envelope, 0);
        Assert.Equal(0, answer.ErrorCode);
        // The correlation id and an empty tag section come first, as in any response.
        const int HeaderBytes = 5;
        Assert.True(MessageBytes.TryRead(
            answer.ResponseData.AsMemory(HeaderBytes), 7, out CreateTopicsResponse? created));
        Assert.Equal(("t", 0), (created.Topics[0].Name, created.Topics[0].ErrorCode));

        envelope.RequestData = [1, 2, 3];
        Assert.Equal(ErrorCode.InvalidRequest, (ErrorCode)controller.Ask<EnvelopeResponse>(envelope, 0).ErrorCode);
    }
}
