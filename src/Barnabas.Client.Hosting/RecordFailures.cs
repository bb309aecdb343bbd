using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Client.Hosting;

/// <summary>
/// Counts how often each record of a consumer has failed, asks the application what to do with it, and does that.
/// Thread-safe.
/// </summary>
internal sealed class RecordFailures(
    Func<FailedRecord, FailureResponse>? respond,
    ConsumerOptions options,
    ClientLog log,
    Func<CancellationToken>? closingLimit = null) : IAsyncDisposable
{
    // Records that failed here and then moved to another consumer with their partition are never removed one by one.
    private const int CountedMax = 10_000;

    // More than the largest batch that a consumer is likely to meet. Brokers have limits of their own.
    private const int DeadLetterBytesMax = 32 * 1024 * 1024;

    private readonly ConcurrentDictionary<(TopicPartition, Offset), int> _attempts = new();

    // What was skipped or written to another topic may come again, because an earlier record of its partition fails.
    // With the timestamp, because a new topic may have the name of a deleted one.
    private readonly ConcurrentDictionary<(TopicPartition, Offset, long TimestampMs), bool> _settled = new();
    private readonly Lazy<KafkaProducer> _deadLetters = new(() => new KafkaProducer(DeadLetterOptions(options)));
    private int _attemptsMax;

    /// <summary>Call this after a record was handled.</summary>
    public void Succeeded(TopicPartition partition, Offset offset) => _attempts.TryRemove((partition, offset), out _);

    /// <summary>
    /// Returns true if the consumer may continue with the next record, and false if the record must be delivered again.
    /// </summary>
    /// <exception cref="ConsumerStoppedException">The application wants the consumer to stop.</exception>
    public async ValueTask<bool> TrySettleAsync(ConsumeResult record, Exception error, CancellationToken cancellation)
    {
        if (_settled.ContainsKey(KeyOf(record)))
        {
            return true;
        }

        int attempts = Count(record);
        FailureResponse response = respond?.Invoke(new FailedRecord(record, error, attempts)) ?? FailureResponse.Retry;
        if (response == FailureResponse.Retry)
        {
            log.RecordFailed(record, attempts, error);
            RaiseAttemptsMax(attempts);
            return false;
        }

        if (response == FailureResponse.Stop)
        {
            throw new ConsumerStoppedException(
                $"The consumer stops because of the record {record.Partition} at offset {record.Offset}: "
                + error.Message,
                error);
        }

        if (response.DeadLetterTopic is { } topic)
        {
            await _deadLetters.Value.ProduceAsync(DeadLetter(topic, record, error), cancellation).ConfigureAwait(false);
        }

        log.RecordPassed(record, attempts, response.DeadLetterTopic, error);
        Succeeded(record.Partition, record.Offset);
        if (_settled.Count >= CountedMax)
        {
            _settled.Clear();
        }

        _settled.TryAdd(KeyOf(record), true);
        return true;
    }

    /// <summary>
    /// Returns true if records have failed since the last call, and each of them for the first time.
    /// </summary>
    public bool TakeAreNew() => Interlocked.Exchange(ref _attemptsMax, 0) == 1;

    public ValueTask DisposeAsync() =>
        _deadLetters.IsValueCreated ? new(_deadLetters.Value.CloseAsync(closingLimit?.Invoke() ?? default)) : default;

    private static (TopicPartition, Offset, long) KeyOf(in ConsumeResult record) =>
        (record.Partition, record.Offset, record.TimestampMs);

    private void RaiseAttemptsMax(int attempts)
    {
        int before = Volatile.Read(ref _attemptsMax);
        while (attempts > before)
        {
            int seen = Interlocked.CompareExchange(ref _attemptsMax, attempts, before);
            if (seen == before)
            {
                return;
            }

            before = seen;
        }
    }

    private int Count(in ConsumeResult record)
    {
        if (_attempts.Count >= CountedMax)
        {
            _attempts.Clear();
        }

        return _attempts.AddOrUpdate(
            (record.Partition, record.Offset), static _ => 1, static (_, attempts) => attempts + 1);
    }

    // A record that was compressed fits into the other topic only if it is compressed there, too.
    private static ProducerOptions DeadLetterOptions(ConsumerOptions options)
    {
        ProducerOptions standard = new(options);
        return standard with
        {
            // They are reported by the consumer.
            IgnoredProperties = [],
            Compression = options.Codecs.Find(CompressionType.Zstd) is null
                ? CompressionType.None
                : CompressionType.Zstd,
            RequestBytesMax = DeadLetterBytesMax,
            BufferBytesMax = 2L * DeadLetterBytesMax,
            Linger = TimeSpan.Zero,
            DeliveryTimeout = options.RequestTimeout > standard.DeliveryTimeout
                ? options.RequestTimeout
                : standard.DeliveryTimeout,
        };
    }

    // With the time of this failure: with that of the record, the topic's retention might delete it at once.
    private static ProducerRecord DeadLetter(string topic, in ConsumeResult record, Exception error) => new(topic)
    {
        Key = new(record.Key),
        Value = new(record.Value),
        Headers =
        [
            .. record.Headers,
            Header("topic", record.Partition.Topic),
            Header("partition", record.Partition.Partition.ToString(CultureInfo.InvariantCulture)),
            Header("offset", record.Offset.ToString()),
            Header("timestamp", record.TimestampMs.ToString(CultureInfo.InvariantCulture)),
            Header("exception", error.GetType().ToString()),
            Header("message", error.Message),
        ],
    };

    private static RecordHeader Header(string name, string text) =>
        new($"__consumer.errors.{name}", Encoding.UTF8.GetBytes(text));
}
