using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Writes dead letters to their topic (KIP-1191), with acks=all, to the partition with the number of the source modulo
/// the number of partitions. What may pass by itself is retried without a limit; if the topic must not be used or
/// refuses the records, they are archived without dead letters, as in Apache Kafka, and that is logged (I-109).
/// </summary>
/// <param name="mailbox">May wait for the device.</param>
internal sealed class DeadLetterWriter(
    ClusterView cluster,
    LiveConfigs configs,
    TopicAutoCreation autoCreation,
    InterBrokerChannels channels,
    CompressionCodecs codecs,
    ShareCounters counters,
    ShareDeliveryLog log,
    TimeProvider time,
    IMailbox mailbox)
{
    /// <param name="done">
    /// Called once, on another thread, with the offsets that may be archived: none if it has to be tried again.
    /// </param>
    public void Write(DeadLetters letters, Action<IReadOnlyList<DeadLetterRange>> done) =>
        mailbox.Post(new ActionItem(() => Send(letters, done)));

    private static string Describe(IReadOnlyList<DeadLetterRange> ranges) =>
        $"{ranges.Sum(static range => range.Last - range.First + 1)} undeliverable records at offsets "
        + $"{ranges[0].First} to {ranges[^1].Last}";

    private void Send(DeadLetters letters, Action<IReadOnlyList<DeadLetterRange>> done)
    {
        MetadataImage image = cluster.Image;
        string name = letters.Config.DeadLetterTopic;
        image.Topics.TryGet(name, out TopicImage? topic);
        if (RefusalOf(image, name, exists: topic is not null) is { } refusal)
        {
            ReportLoss(letters, letters.Ranges, refusal);
            done(letters.Ranges);
            return;
        }

        if (topic is null)
        {
            autoCreation.CreateDeadLetterTopic(name);
            done([]);
            return;
        }

        int index = letters.Source.Id.Partition % topic.PartitionLimit;
        DeadLetterBatch batch = new(
            letters,
            codecs,
            configs.TopicSettings(image, name).BatchBytesMax,
            time.UnixMilliseconds);
        if (!topic.TryGetPartition(index, out PartitionImage? target)
            || target.Leader == BrokerId.None
            || batch.Build() is not { } records)
        {
            ReportDelay(letters, $"{name}-{index} has no leader, or the original records cannot be read");
            done([]);
            return;
        }

        ProduceRequest request = new()
        {
            Acks = -1,
            TimeoutMs = (int)configs.Node.Network.RequestTimeout.TotalMilliseconds,
            TopicData =
            [
                new() { Name = name, TopicId = topic.Id, PartitionData = [new() { Index = index, Records = records }] },
            ],
        };
        channels.Send(target.Leader, request, new Completion(response => done(OnResponse(letters, batch, response))));
    }

    private string? RefusalOf(MetadataImage image, string name, bool exists)
    {
        ConfigValues broker = configs.Broker.Values;
        string prefix = ShareKeys.DeadLetterTopicNamePrefix.In(broker);
        string enable = TopicKeys.DeadLetterGroupEnable.Name;
        if (name.Length == 0)
        {
            return "the group has no dead-letter topic any more";
        }

        if (name.StartsWith("__", StringComparison.Ordinal) || !name.StartsWith(prefix, StringComparison.Ordinal))
        {
            return $"the name of the topic {name} must begin with \"{prefix}\" "
                + $"({ShareKeys.DeadLetterTopicNamePrefix.Name}), and not with \"__\"";
        }

        if (!exists)
        {
            return ShareKeys.DeadLetterAutoCreateTopicsEnable.In(broker)
                ? null
                : $"the topic {name} does not exist; create it with {enable}=true";
        }

        return image.ConfigsOf(ConfigResource.Topic(name)).TryGetValue(enable, out string? text)
            && bool.TryParse(text, out bool isEnabled)
            && isEnabled
                ? null
                : $"the topic {name} does not have {enable}=true";
    }

    private void ReportLoss(DeadLetters letters, IReadOnlyList<DeadLetterRange> ranges, string reason) => log.Loss(
        letters.GroupId, letters.Source.Id, $"{Describe(ranges)} are archived without dead letters: {reason}.");

    private void ReportDelay(DeadLetters letters, string reason) => log.Problem(
        letters.GroupId, letters.Source.Id, $"{Describe(letters.Ranges)} wait for the dead-letter topic: {reason}.");

    /// <summary>Returns the offsets that may be archived.</summary>
    private List<DeadLetterRange> OnResponse(DeadLetters letters, DeadLetterBatch batch, ProduceResponse? response)
    {
        ErrorCode error = response?.Responses is [{ PartitionResponses: [var result] }]
            ? (ErrorCode)result.ErrorCode
            : ErrorCode.NetworkException;
        counters.Add(letters.GroupId, error == ErrorCode.None ? new(batch.RecordCount, 1, 0) : new(0, 1, 1));
        string reason = $"writing to {letters.Config.DeadLetterTopic} has failed with {error}";
        if (error.IsRetriable() && error != ErrorCode.CorruptMessage)
        {
            ReportDelay(letters, reason);
            return [];
        }

        if (error != ErrorCode.None)
        {
            ReportLoss(letters, batch.Included, reason);
        }

        return batch.Included;
    }

    private sealed class Completion(Action<ProduceResponse?> action) : IReplyTo<ProduceResponse?>
    {
        public void Reply(ProduceResponse? response) => action(response);
    }
}
