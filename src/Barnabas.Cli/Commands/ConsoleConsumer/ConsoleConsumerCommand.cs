using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas console-consumer</c>, like <c>kafka-console-consumer</c>: prints records to standard output.
/// </summary>
internal sealed class ConsoleConsumerCommand
{
    private readonly Option<string> _bootstrap = SharedOptions.BootstrapServer();
    private readonly Option<OutputFormat> _output = SharedOptions.Output();
    private readonly Option<string?> _topic =
        SharedOptions.Value<string?>("--topic", "topic", "The topic to consume from");
    private readonly Option<string?> _include = SharedOptions.Value<string?>(
        "--include",
        "regex",
        "A regular expression over topics to consume from (needs a group; one is made if none is given)");
    private readonly Option<int?> _partition = SharedOptions.Value<int?>(
        "--partition", "number", "Only this partition, from its end unless --offset says otherwise");
    private readonly Option<string?> _offset = SharedOptions.Value<string?>(
        "--offset", "offset", "With --partition: a number, 'earliest' or 'latest' (latest)");
    private readonly Option<bool> _fromBeginning = SharedOptions.Flag(
        "--from-beginning", "Start with the first record where the group has committed nothing");
    private readonly Option<string?> _group =
        SharedOptions.Value<string?>("--group", "id", "Consume as a member of this group");
    private readonly Option<long?> _maxMessages =
        SharedOptions.Value<long?>("--max-messages", "count", "Exit after so many records; -1 never does");
    private readonly Option<long?> _timeout =
        SharedOptions.Value<long?>("--timeout-ms", "ms", "Exit when no record has come for so long");
    private readonly Option<string> _isolation = new("--isolation-level")
    {
        Description = "read_committed leaves out records of open and aborted transactions",
        HelpName = "level",
        DefaultValueFactory = static _ => "read_uncommitted",
    };

    private readonly FormatterOptions _formatter = new();
    private readonly Option<string[]> _commandProperties = SharedOptions.Properties(
        "--command-property", "A property of the consumer; may be repeated", "--consumer-property");
    private readonly Option<FileInfo?> _commandConfig = SharedOptions.File(
        "--command-config", "A file with properties of the consumer", "--consumer.config");
    private readonly Option<bool> _skipErrors =
        SharedOptions.Flag("--skip-message-on-error", "Leave out a record that cannot be printed, and go on");
    private readonly Option<bool> _events =
        SharedOptions.Flag("--enable-systest-events", "Print shutdown_complete when all is closed");

    private ConsoleConsumerCommand()
    {
    }

    public static Command Create()
    {
        ConsoleConsumerCommand options = new();
        Command command = new("console-consumer", "Print the records of topics")
        {
            options._bootstrap, options._output, options._topic, options._include, options._partition, options._offset,
            options._fromBeginning, options._group, options._maxMessages, options._timeout, options._isolation,
            options._commandProperties, options._commandConfig, options._skipErrors, options._events,
        };
        options._formatter.AddTo(command);
        command.Streams(options.RunAsync, options._output);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, Messages messages, CancellationToken cancellation)
    {
        Check(parsed);
        using Stream output = StandardOutput.Open();
        RecordPrinter printer = _formatter.NewPrinter(
            parsed,
            messages,
            output,
            parsed.GetValue(_output),
            parsed.GetValue(_skipErrors) ? problem => messages.Warning($"Skipped: {problem}") : null,
            cancellation);
        ConsumerOptions options = Options(parsed, messages);
        await using KafkaConsumer consumer = new(options);
        UnreadableTopics unreadable = NewUnreadableTopics(parsed, options, messages);
        using CancellationTokenSource finished = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task watching = unreadable.WatchAsync(Timeout(parsed), finished.Token);
        string? unread = null;
        try
        {
            long printed =
                await PrintAllAsync(parsed, consumer, printer, unreadable, cancellation).ConfigureAwait(false);
            if (printed < MaxMessages(parsed))
            {
                // The timeout has passed, which looks like the end of the records.
                unread = await unreadable.CheckOnceAsync(cancellation).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The usual way to end this command is Ctrl+C.
        }
        catch (RegexMatchTimeoutException)
        {
            throw new CommandFailure("--include: the expression takes too long to match the names of the topics.");
        }
        finally
        {
            await finished.CancelAsync().ConfigureAwait(false);
            await watching.ConfigureAwait(false);
            if (parsed.GetValue(_output) == OutputFormat.Text)
            {
                Console.Error.WriteLine($"Processed a total of {printer.Count} messages");
            }
        }

        // Commits the offsets: everything that was polled has been printed.
        await consumer.CloseAsync(CancellationToken.None).ConfigureAwait(false);
        if (parsed.GetValue(_events))
        {
            Console.Out.WriteLine("shutdown_complete");
        }

        return unread is null ? 0 : throw new CommandFailure($"{unread}. Records may be missing from the output.");
    }

    private UnreadableTopics NewUnreadableTopics(ParseResult parsed, ConsumerOptions options, Messages messages)
    {
        Regex? pattern = parsed.GetValue(_include) is { } include ? TopicRegex.Parse(include) : null;
        return new UnreadableTopics(
            parsed.GetValue(_topic),
            name => pattern?.IsMatch(name) != false,
            parsed.GetValue(_partition),
            options,
            messages);
    }

    private long MaxMessages(ParseResult parsed) =>
        parsed.GetValue(_maxMessages) is { } most and not -1 ? most : long.MaxValue;

    /// <summary>Returns the number of records that were consumed.</summary>
    private async Task<long> PrintAllAsync(
        ParseResult parsed,
        KafkaConsumer consumer,
        RecordPrinter printer,
        UnreadableTopics unreadable,
        CancellationToken cancellation)
    {
        WholeTopic? whole = consumer.HasGroup || parsed.GetValue(_partition) is not null
            ? null
            : new WholeTopic(consumer, parsed.GetValue(_topic)!);
        if (whole is null)
        {
            Start(parsed, consumer);
        }
        else
        {
            await StartInTimeAsync(parsed, whole, unreadable, cancellation).ConfigureAwait(false);
        }

        long printed = 0;
        while (await PrintSomeAsync(parsed, consumer, printer, printed, cancellation)
            .ConfigureAwait(false) is { } count)
        {
            printed += count;
            if (whole is not null)
            {
                await whole.FollowAsync().ConfigureAwait(false);
            }
        }

        return printed;
    }

    private void Check(ParseResult parsed)
    {
        if ((parsed.GetValue(_topic) is null) == (parsed.GetValue(_include) is null))
        {
            throw new CommandFailure("Exactly one of --include/--topic is required.");
        }

        bool partition = parsed.GetValue(_partition) is not null;
        if (partition && parsed.GetValue(_topic) is null)
        {
            throw new CommandFailure("The topic is required when partition is specified.");
        }

        if (parsed.GetValue(_offset) is not null && !partition)
        {
            throw new CommandFailure("The partition is required when offset is specified.");
        }

        if (parsed.GetValue(_offset) is not null && parsed.GetValue(_fromBeginning))
        {
            throw new CommandFailure("Options from-beginning and offset cannot be specified together.");
        }
    }

    private void CheckGroup(ParseResult parsed, string group, string? known)
    {
        if (known is not null && known != group)
        {
            throw new CommandFailure(
                $"The group ids provided in different places do not match. Detected group ids: '{group}', '{known}'");
        }

        if (parsed.GetValue(_partition) is not null)
        {
            throw new CommandFailure("Options group and partition cannot be specified together.");
        }
    }

    private ConsumerOptions Options(ParseResult parsed, Messages messages)
    {
        ClientProperties properties = new(messages);
        properties.AddFile(parsed.GetValue(_commandConfig));
        properties.AddPairs(parsed.GetValue(_commandProperties));
        properties.SetBootstrap(parsed, _bootstrap);
        properties.SetOption("isolation.level", parsed, _isolation);
        properties.SetIfAbsent("client.id", "console-consumer");
        // Kafka's default of 500 would only cause more polls.
        properties.SetIfAbsent("max.poll.records", "10000");
        properties.Values.TryGetValue("group.id", out string? known);
        string? group = parsed.GetValue(_group) ?? known;
        if (group is not null)
        {
            CheckGroup(parsed, group, known);
            properties.Set("group.id", group);
        }
        else if (parsed.GetValue(_include) is not null)
        {
            // The group is used only once, so nothing needs to be committed.
            properties.Set(
                "group.id", string.Create(CultureInfo.InvariantCulture, $"console-consumer-{Environment.ProcessId}"));
            properties.SetIfAbsent("enable.auto.commit", "false");
        }

        if (parsed.GetValue(_fromBeginning))
        {
            if (properties.Values.TryGetValue("auto.offset.reset", out string? reset) && reset != "earliest")
            {
                throw new CommandFailure(
                    "Can't simultaneously specify --from-beginning and 'auto.offset.reset=" + reset + "'");
            }

            properties.Set("auto.offset.reset", "earliest");
        }

        ConsumerOptions options = properties.Read(ConsumerOptions.From);
        properties.WarnIgnored(options.IgnoredProperties);
        return options with
        {
            Codecs = SystemCodecs.Create(),
            ConnectionFailed = new ConnectionNotice(messages, Timeout(parsed), TimeProvider.System).Report,
        };
    }

    /// <summary>Waits for the topic, for no longer than <c>--timeout-ms</c>.</summary>
    private async Task StartInTimeAsync(
        ParseResult parsed, WholeTopic whole, UnreadableTopics unreadable, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        if (Timeout(parsed) is { } timeout)
        {
            limit.CancelAfter(timeout);
        }

        try
        {
            await whole.StartAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            string what = unreadable.IsMissing ? "The topic was not created" : "No broker has described the topic";
            throw new CommandFailure($"{what} within the {parsed.GetValue(_timeout)} ms of --timeout-ms.");
        }
    }

    private TimeSpan? Timeout(ParseResult parsed) =>
        parsed.GetValue(_timeout) is { } ms and >= 0 ? TimeSpan.FromMilliseconds(ms) : null;

    private void Start(ParseResult parsed, KafkaConsumer consumer)
    {
        string? topic = parsed.GetValue(_topic);
        if (parsed.GetValue(_include) is { } include)
        {
            consumer.Subscribe(TopicRegex.Parse(include));
        }
        else if (parsed.GetValue(_partition) is { } number)
        {
            TopicPartition partition = new(topic!, number);
            consumer.Assign([partition]);
            Seek(consumer, partition, parsed.GetValue(_offset), parsed.GetValue(_fromBeginning));
        }
        else
        {
            consumer.Subscribe([topic!]);
        }
    }

    private static void Seek(KafkaConsumer consumer, TopicPartition partition, string? offset, bool fromBeginning)
    {
        if (fromBeginning || IsWord(offset, "earliest"))
        {
            consumer.SeekToBeginning(partition);
        }
        else if (offset is null || IsWord(offset, "latest"))
        {
            consumer.SeekToEnd(partition);
        }
        else if (long.TryParse(offset, NumberStyles.None, CultureInfo.InvariantCulture, out long number))
        {
            consumer.Seek(partition, new Offset(number));
        }
        else
        {
            throw new CommandFailure(
                $"The provided offset value '{offset}' is incorrect. "
                + "Valid values are 'earliest', 'latest', or a non-negative long.");
        }
    }

    private static bool IsWord(string? offset, string word) => word.Equals(offset, StringComparison.OrdinalIgnoreCase);

    // Returns how many records were printed, or null if the command is finished.
    private async ValueTask<long?> PrintSomeAsync(
        ParseResult parsed, KafkaConsumer consumer, RecordPrinter printer, long before, CancellationToken cancellation)
    {
        long left = MaxMessages(parsed) - before;
        if (left <= 0)
        {
            return null;
        }

        TimeSpan? timeout = Timeout(parsed);
        IReadOnlyList<ConsumeResult> results = await consumer.PollAsync(TimeSpan.Zero, cancellation)
            .ConfigureAwait(false);
        if (results.Count == 0)
        {
            results = await consumer.PollAsync(timeout ?? TimeSpan.FromSeconds(1), cancellation).ConfigureAwait(false);
            if (results.Count == 0 && timeout is not null)
            {
                return null;
            }
        }

        int count = (int)Math.Min(left, results.Count);
        try
        {
            for (int i = 0; i < count; i++)
            {
                printer.Print(results[i]);
            }
        }
        finally
        {
            // The next poll may commit these records, so they must be written first.
            printer.Flush();
        }

        if (count < results.Count)
        {
            // Records beyond --max-messages do not count as consumed.
            consumer.Unread(results, count);
        }

        return count;
    }
}
