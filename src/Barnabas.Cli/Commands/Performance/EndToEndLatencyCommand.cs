using System.CommandLine;
using System.Globalization;
using System.Text;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary><c>barnabas e2e-latency</c>, like <c>kafka-e2e-latency</c>.</summary>
internal sealed class EndToEndLatencyCommand
{
    private const int ReportInterval = 1000;

    private readonly ClusterOptions _cluster = new();
    private readonly Argument<string[]> _positional = new("arguments")
    {
        Description = "The values of --bootstrap-server, --topic, --num-records, --producer-acks, --record-size and "
            + "--command-config in this order, as in Kafka before 4.2",
        Arity = new ArgumentArity(0, 6),
    };

    private readonly Option<string?> _topic = SharedOptions.Value<string?>("--topic", "topic", "The topic to use");
    private readonly Option<int?> _records =
        SharedOptions.Value<int?>("--num-records", "count", "How many records to send, one after the other");
    private readonly Option<string?> _acks =
        SharedOptions.Value<string?>("--producer-acks", "acks", "acks: 1 or all");
    private readonly Option<int?> _size =
        SharedOptions.Value<int?>("--record-size", "bytes", "The size of the value");
    private readonly Option<int> _keySize =
        SharedOptions.Value<int>("--record-key-size", "bytes", "The size of the key (0: without a key)");
    private readonly Option<int> _headers =
        SharedOptions.Value<int>("--num-headers", "count", "How many headers each record has (0)");
    private readonly Option<int> _headerKeySize =
        SharedOptions.Value<int>("--record-header-key-size", "bytes", "The size of the key of a header (0)");
    private readonly Option<int> _headerSize =
        SharedOptions.Value<int>("--record-header-size", "bytes", "The size of the value of a header; -1 for null (0)");

    private EndToEndLatencyCommand()
    {
    }

    public static Command Create()
    {
        EndToEndLatencyCommand options = new();
        Command command = new("e2e-latency", "Measure the time from sending a record to consuming it")
        {
            options._topic, options._records, options._acks, options._size, options._keySize, options._headers,
            options._headerKeySize, options._headerSize, options._positional,
        };
        options._cluster.AddTo(command);
        command.Runs(options.RunAsync, options._cluster.Output);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        string[] positional = parsed.GetValue(_positional) ?? [];
        if (positional.Length is > 0 and < 5)
        {
            throw new CommandFailure($"Expected 5 or 6 positional arguments, but got {positional.Length}");
        }

        string topic = parsed.GetValue(_topic) ?? positional.ElementAtOrDefault(1) ?? throw Missing("--topic");
        int count = parsed.GetValue(_records) ?? Number(positional.ElementAtOrDefault(2))
            ?? throw Missing("--num-records");
        string acks = parsed.GetValue(_acks) ?? positional.ElementAtOrDefault(3) ?? throw Missing("--producer-acks");
        int size = parsed.GetValue(_size) ?? Number(positional.ElementAtOrDefault(4)) ?? throw Missing("--record-size");
        if (acks is not ("1" or "all" or "-1"))
        {
            throw new CommandFailure("Latency testing requires synchronous acknowledgement. Please use 1 or all");
        }

        Func<int, ProducerRecord> newRecord = Records(parsed, topic, size);
        await CreateIfMissingAsync(Properties(parsed, positional, messages), topic, messages, cancellation)
            .ConfigureAwait(false);
        // No record waits for others.
        ClientProperties producing = Properties(parsed, positional, messages);
        producing.Set("linger.ms", "0");
        producing.Set("acks", acks);
        await using KafkaProducer producer = new(producing.ForProducer());
        ClientProperties consuming = Properties(parsed, positional, messages);
        consuming.Set("fetch.max.wait.ms", "0");
        await using KafkaConsumer consumer = new(consuming.ForConsumer());
        await GoToEndAsync(producer, consumer, topic, cancellation).ConfigureAwait(false);
        double[] latencies = new double[count];
        for (int i = 0; i < count; i++)
        {
            latencies[i] = await MeasureAsync(producer, consumer, newRecord(i), cancellation).ConfigureAwait(false);
            if (i % ReportInterval == 0 && !_cluster.IsJson(parsed))
            {
                Console.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{i}\t{latencies[i]}"));
            }
        }

        Print(latencies, _cluster.IsJson(parsed));
        return 0;

        static int? Number(string? text) => text is null ? null
            : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number
            : throw new CommandFailure($"{text} is not a number");

        static CommandFailure Missing(string option) => new($"Missing required argument \"{option}\"");
    }

    private ClientProperties Properties(ParseResult parsed, string[] positional, Messages messages)
    {
        ClientProperties properties = _cluster.Properties(parsed, messages, positional.FirstOrDefault());
        if (positional.Length > 0)
        {
            properties.AddFile(positional.Length > 5 ? new FileInfo(positional[5]) : null);
            properties.Set("bootstrap.servers", positional[0]);
        }

        return properties;
    }

    /// <summary>Makes records of random letters, with the sizes that the options ask for.</summary>
    private Func<int, ProducerRecord> Records(ParseResult parsed, string topic, int size)
    {
        Option<int>[] sizes = [_keySize, _headers, _headerKeySize];
        if (Array.Find(sizes, option => parsed.GetValue(option) < 0) is { } wrong)
        {
            throw new CommandFailure($"Value for {wrong.Name} must be a non-negative integer.");
        }

        int headerSize = parsed.GetValue(_headerSize);
        if (headerSize < -1)
        {
            throw new CommandFailure(
                $"Value for {_headerSize.Name} must be a non-negative integer or -1 for null header value.");
        }

        int keySize = parsed.GetValue(_keySize);
        int headers = parsed.GetValue(_headers);
        Payloads values = new(size);
        Payloads keys = new(keySize);
        Payloads headerKeys = new(parsed.GetValue(_headerKeySize));
        Payloads headerValues = new(Math.Max(0, headerSize));
        return number => new ProducerRecord(topic)
        {
            Key = keySize == 0 ? default(RecordBytes) : keys.Next(number, isNumber: false),
            Value = values.Next(number, isNumber: false),
            Headers = headers == 0 ? null : [.. Enumerable.Range(0, headers).Select(_ => NewHeader(number))],
        };

        RecordHeader NewHeader(int number) => new(
            Encoding.UTF8.GetString(headerKeys.Next(number, isNumber: false).Span),
            headerSize < 0 ? (ReadOnlyMemory<byte>?)null : headerValues.Next(number, isNumber: false).ToArray());
    }

    private static async Task CreateIfMissingAsync(
        ClientProperties properties, string topic, Messages messages, CancellationToken cancellation)
    {
        await using KafkaAdmin admin = properties.NewAdmin();
        if ((await admin.DescribeTopicsAsync([topic], cancellation: cancellation).ConfigureAwait(false)).Count > 0)
        {
            return;
        }

        messages.Warning(
            $"Topic \"{topic}\" does not exist. Will create topic with 1 partition(s) and replication factor = 1");
        NewTopic created = new(topic) { Partitions = 1, ReplicationFactor = 1 };
        foreach (AdminResult result in await admin.CreateTopicsAsync([created], cancellation: cancellation)
            .ConfigureAwait(false))
        {
            result.ThrowIfFailed();
        }
    }

    private static async Task GoToEndAsync(
        KafkaProducer producer, KafkaConsumer consumer, string topic, CancellationToken cancellation)
    {
        TopicInfo info = await producer.TopicAsync(topic, cancellation).ConfigureAwait(false);
        TopicPartition[] partitions =
            [.. info.Partitions.Select(partition => new TopicPartition(topic, partition.Index))];
        consumer.Assign(partitions);
        Array.ForEach(partitions, consumer.SeekToEnd);
        while (Array.Exists(partitions, partition => consumer.Position(partition) is null))
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(10), cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a record, and returns the milliseconds until it was consumed.</summary>
    private static async Task<double> MeasureAsync(
        KafkaProducer producer, KafkaConsumer consumer, ProducerRecord record, CancellationToken cancellation)
    {
        long start = TimeProvider.System.GetTimestamp();
        await producer.ProduceAsync(record, cancellation).ConfigureAwait(false);
        IReadOnlyList<ConsumeResult> results =
            await consumer.PollAsync(TimeSpan.FromMinutes(1), cancellation).ConfigureAwait(false);
        double latency = TimeProvider.System.GetElapsedTime(start).TotalMilliseconds;
        return results.Count switch
        {
            0 => throw new CommandFailure("The record was not consumed within a minute"),
            1 when results[0].Value is { } value && value.Span.SequenceEqual(record.Value.Memory.Span) => latency,
            _ => throw new CommandFailure("Other records were consumed: somebody else produces to the topic"),
        };
    }

    private static void Print(double[] latencies, bool asJson)
    {
        if (latencies.Length == 0)
        {
            return;
        }

        double average = latencies.Average();
        Array.Sort(latencies);
        double p50 = latencies[(int)(latencies.Length * 0.5)];
        double p99 = latencies[(int)(latencies.Length * 0.99)];
        double p999 = latencies[(int)(latencies.Length * 0.999)];
        if (asJson)
        {
            Console.Out.WriteLine(JsonText.Of(json =>
            {
                json.WriteStartObject();
                json.WriteNumber("averageMs", Math.Round(average, 4));
                json.WriteNumber("p50Ms", Math.Round(p50, 3));
                json.WriteNumber("p99Ms", Math.Round(p99, 3));
                json.WriteNumber("p999Ms", Math.Round(p999, 3));
                json.WriteEndObject();
            }));
            return;
        }

        Console.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"Avg latency: {average:F4} ms"));
        Console.Out.WriteLine($"Percentiles: 50th = {(int)p50}, 99th = {(int)p99}, 99.9th = {(int)p999}");
    }
}
