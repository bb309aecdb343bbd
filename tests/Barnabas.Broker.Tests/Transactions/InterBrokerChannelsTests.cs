using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>What a broker says to another about transactions; the other one is a node of its own.</summary>
public sealed class InterBrokerChannelsTests : OneNodeTests
{
    private static readonly BrokerId There = new(1);

    [Fact]
    public void Partitions_are_verified_and_markers_written_by_other_brokers_while_they_live()
    {
        Node.CreateTopic("t", 2);
        TransactionalClient client = new(Connection, "x", isOld: true);
        client.Init();
        Assert.Equal(ErrorCode.None, client.Add("t", 0));
        Assert.Equal(ErrorCode.None, client.Send("t", 0, "a"));
        using PlatformSeams platform = PlatformSeams.Create(
            new TransportOptions { Reactors = 1, OnFault = Node.Events.OnFault });
        InterBrokerChannels peers = Peers(platform.Seams);

        AddPartitionsToTxnRequest verify = new()
        {
            Transactions =
            [
                new()
                {
                    TransactionalId = "x",
                    ProducerId = client.Producer.ProducerId,
                    VerifyOnly = true,
                    Topics = [new() { Name = "t", Partitions = [0, 1] }],
                },
            ],
        };
        AddPartitionsToTxnResponse? verified = Ask<AddPartitionsToTxnResponse>(
            answer => peers.Send(There, verify, answer));
        Assert.Equal(ErrorCode.None, TransactionVerifier.ErrorOf(verified, new("t", 0), knowsAbortable: true));
        Assert.Equal(
            ErrorCode.TransactionAbortable, TransactionVerifier.ErrorOf(verified, new("t", 1), knowsAbortable: true));

        WriteTxnMarkersRequest commit = new()
        {
            Markers =
            [
                new()
                {
                    ProducerId = client.Producer.ProducerId,
                    TransactionResult = true,
                    Topics = [new() { Name = "t", PartitionIndexes = [0] }],
                },
            ],
        };
        WriteTxnMarkersResponse? written = Ask<WriteTxnMarkersResponse>(
            answer => peers.Send(There, commit, answer));
        Assert.Equal(0, written!.Markers[0].Topics[0].Partitions[0].ErrorCode);
        FetchResponse fetched = Connection.Ask<FetchResponse>(Wire.Fetch("t", 0), 11);
        Assert.Equal(2, fetched.Responses[0].Partitions[0].LastStableOffset);

        Node.Kill();
        Assert.Null(Ask<WriteTxnMarkersResponse>(answer => peers.Send(There, commit, answer)));
        Assert.Null(Ask<WriteTxnMarkersResponse>(answer => peers.Send(new BrokerId(9), commit, answer)));
    }

    private static TResponse? Ask<TResponse>(Action<IReplyTo<TResponse?>> question)
        where TResponse : class
    {
        using Answer<TResponse> answer = new();
        question(answer);
        return answer.Take();
    }

    private InterBrokerChannels Peers(NodeSeams seams)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(
            new RegisterBrokerRecord
            {
                BrokerId = There.Value,
                EndPoints = [new() { Name = "PLAINTEXT", Host = "127.0.0.1", Port = (ushort)Node.Port }],
                Fenced = false,
            },
            0);
        ClusterView cluster = new(TestNode.ClusterId, new BrokerId(2), []);
        cluster.Publish(delta.Apply(1, 1, 0));
        return new InterBrokerChannels(
            "test",
            cluster,
            new PeerNetwork(
                seams,
                new ReactorWorkspaces(seams.Network.Reactors, seams.Network.Reactors[0]),
                new PeerOptions()),
            "PLAINTEXT",
            TimeSpan.FromSeconds(10),
            seams.Scheduler.CreateMailbox("test"));
    }

    private sealed class Answer<TResponse> : IReplyTo<TResponse?>, IDisposable
        where TResponse : class
    {
        private readonly ManualResetEventSlim _came = new();
        private TResponse? _response;

        public void Reply(TResponse? response)
        {
            _response = response;
            _came.Set();
        }

        public TResponse? Take()
        {
            Assert.True(_came.Wait(TimeSpan.FromSeconds(30)), "No answer came.");
            return _response;
        }

        public void Dispose() => _came.Dispose();
    }
}
