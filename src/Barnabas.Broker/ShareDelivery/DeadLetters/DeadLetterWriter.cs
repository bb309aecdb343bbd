using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Writes dead letters to their topic (KIP-1191), with acks=all, to the partition with the number of the source modulo
/// the number of partitions. Every failure is retried without a limit, also if the topic is missing or refuses the
/// records: an operator can correct that, or give the records up by removing the topic from the group (I-109).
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
    /// <param name="done">Called once, on another thread.</param>
    public void Write(DeadLetters letters, Action<DeadLetterResult> done) =>
        mailbox.Post(new ActionItem(() => Send(letters, done)));

    /// <summary>Reports what the share coordinator of this broker has discarded.</summary>
    public void OnDiscarded(DiscardedDeadLetters discarded)
    {
        SharePartitionKey key = discarded.Key;
        string topic = cluster.Image.Topics.TryGet(key.TopicId, out TopicImage? known) ? known.Name : $"{key.TopicId}";
        string cause = discarded.Cause switch
        {
            DiscardCause.OffsetReset => "the group's offset was reset",
            DiscardCause.OffsetDeleted => "the group's offset was deleted",
            _ => "their topic was deleted",
        };
        CountDropped(key.GroupId, new TopicPartition(topic, key.Partition), Count(discarded.Ranges));
        log.Loss(
            key.GroupId,
            new TopicPartition(topic, key.Partition),
            $"{Describe(discarded.Ranges)} no longer wait for the dead-letter topic: {cause}.");
    }

    public static long Count(IEnumerable<DeadLetterRange> ranges) =>
        ranges.Sum(static range => range.Last - range.First + 1);

    private static string Describe(IReadOnlyList<DeadLetterRange> ranges) =>
        $"{Count(ranges)} undeliverable records at offsets {ranges[0].First} to {ranges[^1].Last}";

    private void Send(DeadLetters letters, Action<DeadLetterResult> done)
    {
        MetadataImage image = cluster.Image;
        string name = letters.Config.DeadLetterTopic;
        if (name.Length == 0)
        {
            done(Drop(letters));
            return;
        }

        image.Topics.TryGet(name, out TopicImage? topic);
        if (RefusalOf(image, name, exists: topic is not null) is { } refusal)
        {
            done(Delay(letters, refusal));
            return;
        }

        if (topic is null)
        {
            autoCreation.CreateDeadLetterTopic(name);
            // Not logged, because the next attempt usually succeeds.
            done(new DeadLetterResult([], new DeadLetterDelay(name, $"the topic {name} has not been created yet")));
            return;
        }

        int index = letters.Source.Id.Partition % topic.PartitionLimit;
        if (!topic.TryGetPartition(index, out PartitionImage? target) || target.Leader == BrokerId.None)
        {
            done(Delay(letters, $"{name}-{index} has no leader"));
            return;
        }

        DeadLetterBatch batch = new(
            letters,
            codecs,
            configs.TopicSettings(image, name).BatchBytesMax,
            time.UnixMilliseconds);
        if (batch.Build() is not { } records)
        {
            // A remote read that fails is logged by tiered storage.
            done(batch.AwaitsRemoteRead
                ? new([], new DeadLetterDelay(name, "the original records are being read from remote storage"))
                : Delay(letters, "the original records cannot be read"));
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

    /// <summary>An operator has decided that the group needs no dead letters.</summary>
    private DeadLetterResult Drop(DeadLetters letters)
    {
        CountDropped(letters.GroupId, letters.Source.Id, Count(letters.Ranges));
        log.Loss(
            letters.GroupId,
            letters.Source.Id,
            $"{Describe(letters.Ranges)} are archived without dead letters: the group has no dead-letter topic now.");
        return new DeadLetterResult(letters.Ranges);
    }

    private void CountDropped(string group, TopicPartition partition, long records)
    {
        counters.Add(group, new DeadLetterFigures { DroppedRecords = records });
        log.Losses.Add(group, partition, GroupReasonCodes.DeadLettersDropped, records);
    }

    private DeadLetterResult Delay(DeadLetters letters, string reason)
    {
        log.Problem(
            letters.GroupId,
            letters.Source.Id,
            $"{Describe(letters.Ranges)} wait for the dead-letter topic: {reason}.");
        return new DeadLetterResult([], new DeadLetterDelay(letters.Config.DeadLetterTopic, reason));
    }

    private DeadLetterResult OnResponse(DeadLetters letters, DeadLetterBatch batch, ProduceResponse? response)
    {
        (ErrorCode error, string? message) = response?.Responses is [{ PartitionResponses: [var result] }]
            ? ((ErrorCode)result.ErrorCode, result.ErrorMessage)
            : (ErrorCode.NetworkException, null);
        bool isWritten = error == ErrorCode.None;
        counters.Add(letters.GroupId, isWritten ? new(batch.RecordCount, 1, 0) : new(0, 1, 1));
        if (isWritten && batch.MissingOriginals > 0)
        {
            CountDropped(letters.GroupId, letters.Source.Id, batch.MissingOriginals);
            log.Loss(
                letters.GroupId,
                letters.Source.Id,
                $"of {Describe(batch.Included)}, {batch.MissingOriginals} are deleted or damaged in the log. Their "
                + "dead letters have only headers.");
        }

        string details = string.IsNullOrEmpty(message) ? "" : $" ({message.TrimEnd('.')})";
        details += error switch
        {
            ErrorCode.MessageTooLarge => "; raise the topic's max.message.bytes",
            ErrorCode.RecordListTooLarge => "; raise the topic's segment.bytes",
            _ => "",
        };
        bool isRefused = error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge or ErrorCode.InvalidRecord;
        string reason = $"writing to {letters.Config.DeadLetterTopic} has failed with {error}{details}";
        return isWritten
            ? new DeadLetterResult(batch.Included)
            : Delay(letters, reason) with { Refused = isRefused ? batch.Included : null };
    }

    private sealed class Completion(Action<ProduceResponse?> action) : IReplyTo<ProduceResponse?>
    {
        public void Reply(ProduceResponse? response) => action(response);
    }
}
