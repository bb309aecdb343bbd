using Barnabas.Records;

namespace Barnabas.Client;

/// <summary>A producer for records whose keys and values are bytes.</summary>
/// <inheritdoc cref="KafkaProducerBase" path="/remarks"/>
public sealed class KafkaProducer : KafkaProducerBase
{
    /// <summary>Creates a producer; it connects when it is first used.</summary>
    /// <exception cref="ClientOptionException">An option is invalid, or options contradict each other.</exception>
    public KafkaProducer(ProducerOptions options)
        : base(new ProducerSession(options), isShared: false)
    {
    }

    /// <summary>
    /// Sends a record. The task completes when the record has been acknowledged as <see cref="ProducerOptions.Acks"/>
    /// requires. For high throughput, do not await each record before sending the next.
    /// </summary>
    /// <param name="record">The record. Its bytes are copied before the method returns.</param>
    /// <param name="cancellation">
    /// Stops waiting. A record that still waits for metadata or buffer memory is not sent. One that is in the buffer
    /// may still be written; the exception is then a <see cref="DeliveryCanceledException"/>.
    /// </param>
    /// <exception cref="KafkaException">
    /// The record was not delivered, or may not have been: see <see cref="KafkaException.MayHaveBeenWritten"/>.
    /// </exception>
    public Task<RecordMetadata> ProduceAsync(ProducerRecord record, CancellationToken cancellation = default)
    {
        Records.RecordHeader[] headers = Encode(record.Headers, out int headerBytes);
        return Session.ProduceAsync(
            record.Topic, record.Partition, Pending(record, headers, headerBytes, promise: true), cancellation)
            .AsTask();
    }

    /// <summary>
    /// Adds a record to the buffer without waiting for its delivery. The task completes when the record is in the
    /// buffer. Delivery failures are reported to <paramref name="delivered"/> or, if that is null, to
    /// <see cref="ProducerOptions.DeliveryFailed"/>.
    /// </summary>
    /// <param name="record">The record. Its bytes are copied before the method returns.</param>
    /// <param name="delivered">
    /// Called with the outcome of the record; the callbacks of a partition run in record order. Must be short, because
    /// it delays the sender. Exceptions that it throws go to <see cref="TaskScheduler.UnobservedTaskException"/>.
    /// </param>
    /// <param name="cancellation">Stops waiting for metadata or buffer memory; the record is then not sent.</param>
    public ValueTask EnqueueAsync(
        ProducerRecord record,
        Action<DeliveryReport>? delivered = null,
        CancellationToken cancellation = default) =>
        EnqueueAsync(record, delivered, mayBeRejected: false, cancellation);

    /// <inheritdoc cref="EnqueueAsync(ProducerRecord, Action{DeliveryReport}?, CancellationToken)"/>
    public ValueTask EnqueueAsync(ProducerRecord record, CancellationToken cancellation) =>
        EnqueueAsync(record, delivered: null, cancellation);

    /// <summary>
    /// Like the public method. With <paramref name="mayBeRejected"/>, a transaction can be committed although the
    /// broker has rejected the record as too large or invalid.
    /// </summary>
    internal ValueTask EnqueueAsync(
        ProducerRecord record, Action<DeliveryReport>? delivered, bool mayBeRejected, CancellationToken cancellation)
    {
        Records.RecordHeader[] headers = Encode(record.Headers, out int headerBytes);
        PendingRecord pending = Pending(record, headers, headerBytes, promise: false, delivered) with
        {
            MayBeRejected = mayBeRejected,
        };
        return Session.EnqueueAsync(record.Topic, record.Partition, pending, cancellation);
    }

    /// <summary>
    /// Adds a record to the buffer if that is possible without waiting. Returns false if the topic metadata is not
    /// known yet or the buffer is full; <c>EnqueueAsync</c> waits for both. Does not allocate. Delivery failures are
    /// reported to <see cref="ProducerOptions.DeliveryFailed"/>.
    /// </summary>
    public bool TryEnqueue(string topic, OptionalBytes key, OptionalBytes value) =>
        Session.TryAppend(topic, null, new PendingRecord(Timestamp(null), key, value, [], 0, promise: false), out _);

    /// <summary>
    /// Like <c>EnqueueAsync</c>, but returns false, with nothing sent, if that has to wait or records are traced.
    /// </summary>
    /// <param name="record">The record. Its bytes are copied before the method returns.</param>
    /// <param name="delivered">
    /// Called with the outcome of at least the last record of each batch that was enqueued with it; null for none.
    /// </param>
    internal bool TryEnqueue(in ProducerRecord record, Action<DeliveryReport>? delivered)
    {
        if (ClientTraces.IsOn)
        {
            return false;
        }

        Records.RecordHeader[] headers = Encode(record.Headers, out int headerBytes);
        PendingRecord pending = Pending(record, headers, headerBytes, promise: false, delivered) with
        {
            ReportsLast = delivered is not null,
        };
        return Session.TryAppend(record.Topic, record.Partition, pending, out _);
    }

    private PendingRecord Pending(
        ProducerRecord record,
        ReadOnlySpan<Records.RecordHeader> headers,
        int headerBytes,
        bool promise,
        Action<DeliveryReport>? delivered = null) => new(
        Timestamp(record.TimestampMs),
        record.Key.Optional,
        record.Value.Optional,
        headers,
        headerBytes,
        promise,
        delivered);
}
