using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The members of <see cref="KafkaProducer{TKey, TValue}"/>, so that unit tests can replace it and wrappers can add to
/// it.
/// </summary>
/// <typeparam name="TKey">The key type.</typeparam>
/// <typeparam name="TValue">The value type.</typeparam>
public interface IKafkaProducer<TKey, TValue> : IAsyncDisposable, IDisposable
{
    /// <inheritdoc cref="KafkaProducer{TKey, TValue}.ProduceAsync(string, TKey, TValue, CancellationToken)"/>
    Task<RecordMetadata> ProduceAsync(
        string topic, TKey? key, TValue value, CancellationToken cancellation = default);

    /// <summary>Sends a record that may have headers, a timestamp or a partition.</summary>
    Task<RecordMetadata> ProduceAsync(
        ProducerRecord<TKey, TValue> record, CancellationToken cancellation = default);

    /// <summary>Deletes a key by sending a tombstone; otherwise like the overload for a record.</summary>
    Task<RecordMetadata> ProduceAsync(Tombstone<TKey> tombstone, CancellationToken cancellation = default);

    /// <summary>Adds a record with this key and value to the buffer without waiting for its delivery.</summary>
    ValueTask EnqueueAsync(string topic, TKey? key, TValue value, CancellationToken cancellation = default);

    /// <summary>
    /// Adds a record to the buffer without waiting for its delivery. Its outcome is reported to
    /// <paramref name="delivered"/> or, if that is null, only if it fails, to
    /// <see cref="ProducerOptions.DeliveryFailed"/>.
    /// </summary>
    ValueTask EnqueueAsync(
        ProducerRecord<TKey, TValue> record,
        Action<DeliveryReport>? delivered = null,
        CancellationToken cancellation = default);

    /// <summary>Deletes a key by sending a tombstone; otherwise like the overload for a record.</summary>
    ValueTask EnqueueAsync(
        Tombstone<TKey> tombstone,
        Action<DeliveryReport>? delivered = null,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaProducerBase.FlushAsync"/>
    Task FlushAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaProducerBase.TopicAsync"/>
    ValueTask<TopicInfo> TopicAsync(string topic, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaProducerBase.InitTransactionsAsync"/>
    Task InitTransactionsAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaProducerBase.BeginTransaction"/>
    void BeginTransaction();

    /// <summary>
    /// Adds consumer group offsets to the transaction. They are committed if and only if the transaction is.
    /// </summary>
    Task SendOffsetsToTransactionAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        ConsumerGroupMetadata group,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaProducerBase.CommitTransactionAsync"/>
    Task CommitTransactionAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaProducerBase.AbortTransactionAsync"/>
    Task AbortTransactionAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaProducerBase.RunTransactionAsync"/>
    Task RunTransactionAsync(Func<CancellationToken, Task> body, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaProducerBase.CloseAsync"/>
    Task CloseAsync(CancellationToken cancellation = default);
}
