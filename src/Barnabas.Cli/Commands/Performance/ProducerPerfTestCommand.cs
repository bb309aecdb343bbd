using System.CommandLine;
using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary><c>barnabas producer-perf-test</c>, like <c>kafka-producer-perf-test</c>.</summary>
internal sealed class ProducerPerfTestCommand
{
    // What the client holds in memory by default (buffer.memory): Kafka's tool waits there too.
    private const int BufferBytes = 32 * 1024 * 1024;
    private const int RecordOverhead = 64;

    private readonly ToolClientOptions _client = new("--producer.config")
    {
        Properties = new Option<string[]>("--command-property", "--producer-props")
        {
            Description = "Properties of the producer, such as linger.ms=5 acks=1",
            HelpName = "key=value",
            AllowMultipleArgumentsPerToken = true,
        },
    };

    private readonly Option<string> _topic = Required<string>("--topic", "topic", "The topic to produce to");
    private readonly Option<long> _records = Required<long>("--num-records", "count", "How many records to send");
    private readonly Option<double> _throughput =
        Required<double>("--throughput", "records/s", "About how many records to send in a second; -1 for no limit");
    private readonly Option<int?> _size =
        SharedOptions.Value<int?>("--record-size", "bytes", "Send random values of this size");
    private readonly Option<FileInfo?> _file =
        SharedOptions.File("--payload-file", "Send values from this text file, in random order");
    private readonly Option<string?> _delimiter = SharedOptions.Value<string?>(
        "--payload-delimiter", "text", "What separates values in --payload-file; a new line by default");
    private readonly Option<bool> _monotonic = SharedOptions.Flag("--payload-monotonic", "Send 0, 1, 2 and so on");
    private readonly Option<KeyDistribution> _keys = new("--key-distribution")
    {
        Description = "Keys from 0 up to --record-key-range: range sends one after the other, random any of them; "
            + "none sends records without keys",
        HelpName = "none|range|random",
    };

    private readonly Option<int?> _keyRange =
        SharedOptions.Value<int?>("--record-key-range", "count", "How many different keys there are");
    private readonly Option<long> _seed = SharedOptions.Value<long>(
        "--random-seed", "number", "Send other random values and keys; the same for the same number (0)");
    private readonly Option<long?> _warmup = SharedOptions.Value<long?>(
        "--warmup-records", "count", "Summarize the records after the first so many separately");
    private readonly Option<string?> _transactionalId =
        SharedOptions.Value<string?>("--transactional-id", "id", "Send in transactions, with this transactional.id");
    private readonly Option<long?> _transactionDuration =
        SharedOptions.Value<long?>("--transaction-duration-ms", "ms", "Send in transactions of this duration (3000)");
    private readonly Option<long?> _interval =
        SharedOptions.Value<long?>("--reporting-interval", "ms", "How often to print a line (5000)");

    private ProducerPerfTestCommand()
    {
    }

    public static Command Create()
    {
        ProducerPerfTestCommand options = new();
        Command command = new("producer-perf-test", "Measure how fast records are sent")
        {
            options._topic, options._records, options._throughput, options._size, options._file, options._delimiter,
            options._monotonic, options._warmup, options._interval, options._transactionalId,
            options._transactionDuration, options._keys, options._keyRange, options._seed,
        };
        options._client.AddTo(command);
        command.Runs(options.RunAsync, options._client.Output);
        return command;
    }

    private static Option<T> Required<T>(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName, Required = true };

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        Func<long, ProducerRecord> records = RecordsOf(parsed, messages);
        ClientProperties properties = _client.Read(parsed, messages);
        properties.SetIfAbsent("client.id", "perf-producer-client");
        if (parsed.GetValue(_transactionalId) is { } transactionalId)
        {
            properties.Set("transactional.id", transactionalId);
        }
        else if (parsed.GetValue(_transactionDuration) is not null)
        {
            properties.SetIfAbsent("transactional.id", $"performance-producer-{Guid.NewGuid()}");
        }

        long failed = 0;
        await using KafkaProducer producer = new(properties.ForProducer());
        // The time until the topic is known is not part of the measurement.
        await producer.TopicAsync(parsed.GetValue(_topic)!, cancellation).ConfigureAwait(false);
        ProducerReport report = new(
            _client.IsJson(parsed),
            TimeSpan.FromMilliseconds(parsed.GetValue(_interval) ?? 5000),
            TimeProvider.System);
        TimeSpan duration = TimeSpan.FromMilliseconds(parsed.GetValue(_transactionDuration) ?? 3000);
        TransactionTurns? transactions = properties.Values.ContainsKey("transactional.id")
            ? await TransactionTurns.StartAsync(producer, duration, cancellation).ConfigureAwait(false)
            : null;
        await SendAllAsync(parsed, producer, transactions, records, report, Failed, cancellation)
            .ConfigureAwait(false);
        if (transactions is not null)
        {
            await producer.CommitTransactionAsync(cancellation).ConfigureAwait(false);
        }

        report.PrintSummary();
        if (failed > 0)
        {
            messages.Error($"{failed} record(s) were not delivered");
        }

        return failed > 0 ? 1 : 0;

        void Failed(KafkaException error)
        {
            if (Interlocked.Increment(ref failed) == 1)
            {
                messages.Error(error.Message, error.ErrorCode);
            }
        }
    }

    /// <summary>Makes the record of a number; what it contains is valid until the next call.</summary>
    private Func<long, ProducerRecord> RecordsOf(ParseResult parsed, Messages messages)
    {
        // Random takes an int only: both halves of the seed count.
        long seed = parsed.GetValue(_seed);
        Random random = new((int)(seed ^ (seed >> 32)));
        Payloads payloads = PayloadsOf(parsed, messages, random);
        RecordKeys keys = KeysOf(parsed, random);
        string topic = parsed.GetValue(_topic)!;
        bool isMonotonic = parsed.GetValue(_monotonic);
        return number => new ProducerRecord(topic)
        {
            Key = new(keys.Next(number)),
            Value = payloads.Next(number, isMonotonic),
        };
    }

    private RecordKeys KeysOf(ParseResult parsed, Random random)
    {
        KeyDistribution distribution = parsed.GetValue(_keys);
        int? count = parsed.GetValue(_keyRange);
        return count is <= 0 ? throw new CommandFailure("--record-key-range should be greater than zero.")
            : (distribution == KeyDistribution.None) == (count is null)
                ? new RecordKeys(count, distribution == KeyDistribution.Random ? random : null)
            : throw new CommandFailure("--record-key-range and --key-distribution range or random need each other.");
    }

    private Payloads PayloadsOf(ParseResult parsed, Messages messages, Random random)
    {
        FileInfo? file = parsed.GetValue(_file);
        int? size = parsed.GetValue(_size);
        bool isMonotonic = parsed.GetValue(_monotonic);
        if ((file is null ? 0 : 1) + (size is null ? 0 : 1) + (isMonotonic ? 1 : 0) != 1)
        {
            throw new CommandFailure("Exactly one of --record-size, --payload-file or --payload-monotonic is required");
        }

        return size is <= 0 ? throw new CommandFailure("--record-size should be greater than zero.")
            : file is null ? new Payloads(size, random)
            : new Payloads(
                file,
                (parsed.GetValue(_delimiter) ?? "\n").Replace("\\n", "\n", StringComparison.Ordinal),
                messages,
                random);
    }

    private async Task SendAllAsync(
        ParseResult parsed,
        KafkaProducer producer,
        TransactionTurns? transactions,
        Func<long, ProducerRecord> records,
        ProducerReport report,
        Action<KafkaException> failed,
        CancellationToken cancellation)
    {
        long count = parsed.GetValue(_records);
        long warmup = parsed.GetValue(_warmup) ?? 0;
        int inFlight = Math.Max(1, BufferBytes / ((parsed.GetValue(_size) ?? 0) + RecordOverhead));
        using SemaphoreSlim room = new(inFlight, inFlight);
        Throttle throttle = new(parsed.GetValue(_throughput), TimeProvider.System);
        if (warmup > 0 && !_client.IsJson(parsed))
        {
            Console.Out.WriteLine(
                $"Warmup first {warmup} records. Steady state results will print after the complete test summary.");
        }

        for (long number = 0; number < count; number++)
        {
            if (number == warmup && warmup > 0)
            {
                report.EndWarmup();
                if (!_client.IsJson(parsed))
                {
                    Console.Out.WriteLine("In steady state.");
                }
            }

            await throttle.WaitAsync(number, cancellation).ConfigureAwait(false);
            await room.WaitAsync(cancellation).ConfigureAwait(false);
            ProducerRecord record = records(number);
            long start = TimeProvider.System.GetTimestamp();
            _ = SendAsync(
                producer.ProduceAsync(record, cancellation),
                start,
                record.Value.Memory.Length,
                number < warmup);
            if (transactions is not null)
            {
                await transactions.TurnIfDueAsync(cancellation).ConfigureAwait(false);
            }
        }

        for (int i = 0; i < inFlight; i++)
        {
            await room.WaitAsync(cancellation).ConfigureAwait(false);
        }

        async Task SendAsync(Task<RecordMetadata> delivery, long start, int bytes, bool isWarmup)
        {
            try
            {
                await delivery.ConfigureAwait(false);
                report.Add(start, bytes, isWarmup);
            }
            catch (KafkaException error)
            {
                failed(error);
            }
            finally
            {
                room.Release();
            }
        }
    }
}
