using System.CommandLine;
using System.Globalization;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary><c>barnabas get-offsets</c>, like <c>kafka-get-offsets</c>: prints <c>topic:partition:offset</c>.</summary>
internal sealed class GetOffsetsCommand
{
    private readonly ClusterOptions _cluster = new();
    private readonly Option<string?> _topic = SharedOptions.Value<string?>(
        "--topic", "regex", "A regular expression for the names of topics; all topics by default");
    private readonly Option<string?> _partitions =
        SharedOptions.Value<string?>("--partitions", "0,1", "The partitions of these topics; all by default");
    private readonly Option<string?> _topicPartitions = SharedOptions.Value<string?>(
        "--topic-partitions",
        "t1:1,t2:0-3,t3:5-",
        "Topics, each with a partition or a range without its upper end; instead of --topic and --partitions");
    private readonly Option<string> _time = new("--time")
    {
        Description = "A timestamp in milliseconds since 1970, for the first offset from then on; or -1 or latest, "
            + "-2 or earliest, -3 or max-timestamp, -4 or earliest-local, -5 or latest-tiered, "
            + "-6 or earliest-pending-upload",
        HelpName = "time",
        DefaultValueFactory = static _ => "latest",
    };

    private readonly Option<bool> _excludeInternal =
        SharedOptions.Flag("--exclude-internal-topics", "Leave out Kafka's own topics");

    private GetOffsetsCommand()
    {
    }

    public static Command Create()
    {
        GetOffsetsCommand options = new();
        Command command = new("get-offsets", "Print offsets of topics")
        {
            options._topic, options._partitions, options._topicPartitions, options._time, options._excludeInternal,
        };
        options._cluster.AddTo(command);
        command.Runs(options.RunAsync, options._cluster.Output);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        Predicate<TopicPartition> isWanted = Filter(parsed);
        OffsetSpec time = Time(parsed.GetValue(_time)!);
        await using KafkaAdmin admin = _cluster.NewAdmin(parsed, messages);
        Dictionary<TopicPartition, OffsetSpec> wanted = [];
        List<TopicPartition> leaderless = [];
        foreach (TopicDescription topic in await admin.ListTopicsAsync(cancellation).ConfigureAwait(false))
        {
            if (!topic.IsInternal || !parsed.GetValue(_excludeInternal))
            {
                foreach (PartitionDescription partition in topic.Partitions)
                {
                    TopicPartition id = new(topic.Name, partition.Index);
                    if (isWanted(id))
                    {
                        if (partition.Leader < 0)
                        {
                            leaderless.Add(id);
                        }
                        else
                        {
                            wanted.Add(id, time);
                        }
                    }
                }
            }
        }

        if (wanted.Count + leaderless.Count == 0)
        {
            throw new CommandFailure("Could not match any topic-partitions with the specified filters");
        }

        OffsetLookup lookup = await admin.LookUpOffsetsAsync(wanted, cancellation).ConfigureAwait(false);
        leaderless.ForEach(partition => ReportSkipped(partition, "it has no leader"));
        foreach ((TopicPartition partition, KafkaException error) in lookup.Failed)
        {
            ReportSkipped(partition, error.Message);
        }

        Print(lookup.Found.Where(static entry => entry.Value.Offset is not null), _cluster.IsJson(parsed));
        return 0;

        void ReportSkipped(TopicPartition partition, string reason) =>
            messages.Warning($"Skip getting offsets for topic-partition {partition} due to error: {reason}");
    }

    private static void Print(IEnumerable<KeyValuePair<TopicPartition, ListedOffset>> found, bool asJson)
    {
        KeyValuePair<TopicPartition, ListedOffset>[] sorted =
        [
            .. found.OrderBy(static entry => entry.Key.Topic, StringComparer.Ordinal)
                .ThenBy(static entry => entry.Key.Partition),
        ];
        if (!asJson)
        {
            foreach ((TopicPartition partition, ListedOffset offset) in sorted)
            {
                Console.Out.WriteLine($"{partition.Topic}:{partition.Partition}:{offset.Offset}");
            }

            return;
        }

        Console.Out.WriteLine(JsonText.Of(json =>
        {
            json.WriteStartArray();
            foreach ((TopicPartition partition, ListedOffset offset) in sorted)
            {
                json.WriteStartObject();
                json.WriteString("topic", partition.Topic);
                json.WriteNumber("partition", partition.Partition);
                json.WriteNumber("offset", offset.Offset!.Value.Value);
                json.WriteEndObject();
            }

            json.WriteEndArray();
        }));
    }

    private Predicate<TopicPartition> Filter(ParseResult parsed)
    {
        string? topic = parsed.GetValue(_topic);
        string? partitions = parsed.GetValue(_partitions);
        if (parsed.GetValue(_topicPartitions) is { } patterns)
        {
            if (topic is not null || partitions is not null)
            {
                throw new CommandFailure("--topic-partitions cannot be used with --topic or --partitions");
            }

            PartitionPattern[] all = [.. patterns.Split(',').Select(PartitionPattern.Parse)];
            return partition => Array.Exists(all, pattern => pattern.Matches(partition));
        }

        TopicFilter names = new(topic, null, excludeInternal: false);
        HashSet<int>? numbers = partitions is null ? null : [.. partitions.Split(',').Select(Number)];
        return partition => names.TakesName(partition.Topic) && numbers?.Contains(partition.Partition) != false;

        int Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            ? number
            : throw new CommandFailure(
                $"--partitions expects a comma separated list of numeric partition ids, but received: {partitions}");
    }

    private static OffsetSpec Time(string text) => text switch
    {
        "-1" or "latest" => OffsetSpec.Latest,
        "-2" or "earliest" => OffsetSpec.Earliest,
        "-3" or "max-timestamp" => OffsetSpec.MaxTimestamp,
        "-4" or "earliest-local" => OffsetSpec.EarliestLocal,
        "-5" or "latest-tiered" => OffsetSpec.LatestTiered,
        "-6" or "earliest-pending-upload" => OffsetSpec.EarliestPendingUpload,
        _ when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long time) =>
            OffsetSpec.At(time),
        _ => throw new CommandFailure(
            $"Malformed time argument {text}. Please use -1 or latest / -2 or earliest / -3 or max-timestamp / -4 or "
            + "earliest-local / -5 or latest-tiered / -6 or earliest-pending-upload, or a timestamp"),
    };
}
