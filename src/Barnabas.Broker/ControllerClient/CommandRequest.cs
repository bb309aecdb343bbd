using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Sends a command to another node's controller. <paramref name="whenDone"/> is called on <paramref name="mailbox"/>,
/// exactly once: with the body of the response and its version, or with a failure.
/// </summary>
internal sealed class CommandRequest(
    IApiMessage message,
    TimeSpan timeout,
    IMailbox mailbox,
    Action<PeerFailure?, ReadOnlyMemory<byte>, short> whenDone) : PeerRequest(message.ApiKey)
{
    public override TimeSpan Timeout => timeout;

    public override void Write(ReplyBuffer output, short version) => output.Append(In(version, message), version);

    public override bool OnResponse(Span<byte> body, short version)
    {
        mailbox.Post(new Done(whenDone, null, body.ToArray(), version));
        return true;
    }

    public override void OnFailure(PeerFailure failure) => mailbox.Post(new Done(whenDone, failure, default, 0));

    /// <summary>The request without what an older controller has no fields for.</summary>
    internal static IApiMessage In(short version, IApiMessage message) => message switch
    {
        AlterPartitionRequest change when version < 3 => WithoutBrokerEpochs(change),
        BrokerHeartbeatRequest beat when version < 2 => new BrokerHeartbeatRequest
        {
            BrokerId = beat.BrokerId,
            BrokerEpoch = beat.BrokerEpoch,
            CurrentMetadataOffset = beat.CurrentMetadataOffset,
            WantFence = beat.WantFence,
            WantShutDown = beat.WantShutDown,
            OfflineLogDirs = version < 1 ? [] : beat.OfflineLogDirs,
        },
        _ => message,
    };

    /// <summary>For a controller of Apache Kafka before 3.5 (KIP-903).</summary>
    private static AlterPartitionRequest WithoutBrokerEpochs(AlterPartitionRequest request) => new()
    {
        BrokerId = request.BrokerId,
        BrokerEpoch = request.BrokerEpoch,
        Topics = request.Topics.ConvertAll(static topic => new AlterPartitionRequest.TopicData
        {
            TopicId = topic.TopicId,
            Partitions = topic.Partitions.ConvertAll(static partition => new AlterPartitionRequest.PartitionData
            {
                PartitionIndex = partition.PartitionIndex,
                LeaderEpoch = partition.LeaderEpoch,
                PartitionEpoch = partition.PartitionEpoch,
                LeaderRecoveryState = partition.LeaderRecoveryState,
                NewIsr = partition.NewIsrWithEpochs.ConvertAll(static member => member.BrokerId),
            }),
        }),
    };

    private sealed class Done(
        Action<PeerFailure?, ReadOnlyMemory<byte>, short> whenDone,
        PeerFailure? failure,
        ReadOnlyMemory<byte> body,
        short version) : WorkItem
    {
        public override void Run() => whenDone(failure, body, version);
    }
}
