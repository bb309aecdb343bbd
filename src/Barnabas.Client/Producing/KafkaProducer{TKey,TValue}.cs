namespace Barnabas.Client;

/// <summary>A producer that serializes keys and values.</summary>
/// <typeparam name="TKey">
/// The key type; <see cref="Null"/> for records without keys. A null key is sent as no key.
/// </typeparam>
/// <typeparam name="TValue">
/// The value type. Values are never null; to delete a key, send a <see cref="Tombstone{TKey}"/>.
/// </typeparam>
/// <inheritdoc cref="KafkaProducerBase" path="/remarks"/>
public sealed class KafkaProducer<TKey, TValue> : KafkaProducerBase, IKafkaProducer<TKey, TValue>
{
    private readonly RecordSerializer<TKey, TValue> _serializer;

    /// <summary>Creates a producer; it connects when it is first used.</summary>
    /// <param name="options">The options.</param>
    /// <param name="keys">The key serializer; null for the one of <see cref="Serdes"/> for the type.</param>
    /// <param name="values">The value serializer; null for the one of <see cref="Serdes"/> for the type.</param>
    /// <exception cref="ClientOptionException">An option is invalid, or options contradict each other.</exception>
    /// <exception cref="NotSupportedException">
    /// <see cref="Serdes"/> has no serializer for a type, and none was passed.
    /// </exception>
    public KafkaProducer(
        ProducerOptions options, ISerializer<TKey>? keys = null, ISerializer<TValue>? values = null)
        : this(new RecordSerializer<TKey, TValue>(keys, values), new ProducerSession(options), isShared: false)
    {
    }

    /// <summary>
    /// Creates a producer for another record type that shares the connections, buffer and transactions of an existing
    /// one. Disposing it leaves the existing producer open.
    /// </summary>
    /// <param name="shared">The producer that owns the connections.</param>
    /// <param name="keys">The key serializer; null for the one of <see cref="Serdes"/> for the type.</param>
    /// <param name="values">The value serializer; null for the one of <see cref="Serdes"/> for the type.</param>
    public KafkaProducer(
        KafkaProducerBase shared, ISerializer<TKey>? keys = null, ISerializer<TValue>? values = null)
        : this(new RecordSerializer<TKey, TValue>(keys, values), SessionOf(shared), isShared: true)
    {
    }

    private KafkaProducer(RecordSerializer<TKey, TValue> serializer, ProducerSession session, bool isShared)
        : base(session, isShared) =>
        _serializer = serializer;

    /// <summary>
    /// Sends a record. The task completes when the record has been acknowledged as <see cref="ProducerOptions.Acks"/>
    /// requires. For high throughput, do not await each record before sending the next.
    /// </summary>
    /// <param name="topic">The topic.</param>
    /// <param name="key">The key, which determines the partition; null for none.</param>
    /// <param name="value">The value; must not be null.</param>
    /// <param name="cancellation">
    /// Stops waiting. A record that still waits for metadata or buffer memory is not sent. One that is in the buffer
    /// may still be written; the exception is then a <see cref="DeliveryCanceledException"/>.
    /// </param>
    /// <exception cref="KafkaException">
    /// The record was not delivered, or may not have been: see <see cref="KafkaException.MayHaveBeenWritten"/>.
    /// </exception>
    public Task<RecordMetadata> ProduceAsync(
        string topic, TKey? key, TValue value, CancellationToken cancellation = default) =>
        ProduceAsync(new ProducerRecord<TKey, TValue>(topic, key, value), cancellation);

    /// <summary>Sends a record that may have headers, a timestamp or a partition.</summary>
    public Task<RecordMetadata> ProduceAsync(
        ProducerRecord<TKey, TValue> record, CancellationToken cancellation = default) =>
        ProduceAsync(record, isTombstone: false, cancellation).AsTask();

    /// <summary>Deletes a key by sending a tombstone; otherwise like the overload for a record.</summary>
    public Task<RecordMetadata> ProduceAsync(
        Tombstone<TKey> tombstone, CancellationToken cancellation = default) =>
        ProduceAsync(new ProducerRecord<TKey, TValue>(tombstone), isTombstone: true, cancellation).AsTask();

    /// <summary>
    /// Adds a record to the buffer without waiting for its delivery. The task completes when the record is in the
    /// buffer. Delivery failures are reported to <paramref name="delivered"/> or, if that is null, to
    /// <see cref="ProducerOptions.DeliveryFailed"/>.
    /// </summary>
    /// <param name="record">The record.</param>
    /// <param name="delivered">
    /// Called with the outcome of the record; the callbacks of a partition run in record order. Must be short, because
    /// it delays the sender. Exceptions that it throws go to <see cref="TaskScheduler.UnobservedTaskException"/>.
    /// </param>
    /// <param name="cancellation">Stops waiting for metadata or buffer memory; the record is then not sent.</param>
    public ValueTask EnqueueAsync(
        ProducerRecord<TKey, TValue> record,
        Action<DeliveryReport>? delivered = null,
        CancellationToken cancellation = default) =>
        EnqueueAsync(record, isTombstone: false, delivered, cancellation);

    /// <summary>Deletes a key by sending a tombstone; otherwise like the overload for a record.</summary>
    public ValueTask EnqueueAsync(
        Tombstone<TKey> tombstone,
        Action<DeliveryReport>? delivered = null,
        CancellationToken cancellation = default) =>
        EnqueueAsync(new ProducerRecord<TKey, TValue>(tombstone), isTombstone: true, delivered, cancellation);

    /// <summary>Adds a record with this key and value to the buffer without waiting for its delivery.</summary>
    public ValueTask EnqueueAsync(string topic, TKey? key, TValue value, CancellationToken cancellation = default) =>
        EnqueueAsync(new ProducerRecord<TKey, TValue>(topic, key, value), isTombstone: false, null, cancellation);

    private ValueTask<RecordMetadata> ProduceAsync(
        in ProducerRecord<TKey, TValue> record, bool isTombstone, CancellationToken cancellation) =>
        IsReady(record)
            ? ProduceNowAsync(record, isTombstone, transaction: null, cancellation)
            : ProducePreparedAsync(record, isTombstone, cancellation);

    private ValueTask EnqueueAsync(
        in ProducerRecord<TKey, TValue> record,
        bool isTombstone,
        Action<DeliveryReport>? delivered,
        CancellationToken cancellation) =>
        IsReady(record)
            ? EnqueueNowAsync(record, isTombstone, delivered, transaction: null, cancellation)
            : EnqueuePreparedAsync(record, isTombstone, delivered, cancellation);

    // While a record of the same topic is being prepared, later ones wait, so that records keep the call order.
    private bool IsReady(in ProducerRecord<TKey, TValue> record) =>
        Session.Preparing.IsFree(record.Topic) && _serializer.IsReady(record);

    private async ValueTask<RecordMetadata> ProducePreparedAsync(
        ProducerRecord<TKey, TValue> record, bool isTombstone, CancellationToken cancellation)
    {
        Task<RecordMetadata> sending = await InTurnAsync(
            record,
            transaction => ProduceNowAsync(record, isTombstone, transaction, cancellation).AsTask(),
            cancellation).ConfigureAwait(false);
        return await sending.ConfigureAwait(false);
    }

    private async ValueTask EnqueuePreparedAsync(
        ProducerRecord<TKey, TValue> record,
        bool isTombstone,
        Action<DeliveryReport>? delivered,
        CancellationToken cancellation)
    {
        Task sending = await InTurnAsync(
            record,
            transaction => EnqueueNowAsync(record, isTombstone, delivered, transaction, cancellation).AsTask(),
            cancellation).ConfigureAwait(false);
        await sending.ConfigureAwait(false);
    }

    // The next record proceeds when this one has been passed to the session, not when it is delivered.
    private async Task<TSending> InTurnAsync<TSending>(
        ProducerRecord<TKey, TValue> record, Func<int?, TSending> hand, CancellationToken cancellation)
    {
        int? transaction = null;
        TaskCompletionSource mine = Session.Preparing.Enter(record.Topic, out Task previous);
        try
        {
            transaction = Session.JoinTransaction();
            await previous.WaitAsync(cancellation).ConfigureAwait(false);
            await _serializer.PrepareAsync(record, cancellation).ConfigureAwait(false);
            return hand(transaction);
        }
        catch (Exception error)
        {
            Session.Lost(transaction, error);
            throw;
        }
        finally
        {
            Session.Preparing.Leave(record.Topic, mine, previous);
        }
    }

    private ValueTask<RecordMetadata> ProduceNowAsync(
        in ProducerRecord<TKey, TValue> record, bool isTombstone, int? transaction, CancellationToken cancellation)
    {
        using SerializedRecord bytes = _serializer.Serialize(record, isTombstone);
        Records.RecordHeader[] headers = Encode(bytes.Headers, out int headerBytes);
        PendingRecord pending = new(
            Timestamp(record.TimestampMs), bytes.Key, bytes.Value, headers, headerBytes, promise: true,
            transaction: transaction);
        return Session.ProduceAsync(record.Topic, record.Partition, pending, cancellation);
    }

    private ValueTask EnqueueNowAsync(
        in ProducerRecord<TKey, TValue> record,
        bool isTombstone,
        Action<DeliveryReport>? delivered,
        int? transaction,
        CancellationToken cancellation)
    {
        using SerializedRecord bytes = _serializer.Serialize(record, isTombstone);
        Records.RecordHeader[] headers = Encode(bytes.Headers, out int headerBytes);
        PendingRecord pending = new(
            Timestamp(record.TimestampMs), bytes.Key, bytes.Value, headers, headerBytes, promise: false, delivered,
            transaction);
        return Session.EnqueueAsync(record.Topic, record.Partition, pending, cancellation);
    }
}
