using System.Text.RegularExpressions;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The members of <see cref="KafkaConsumer{TKey, TValue}"/>, so that unit tests can replace it and wrappers can add to
/// it.
/// </summary>
/// <typeparam name="TKey">The type of the record key.</typeparam>
/// <typeparam name="TValue">The type of the record value.</typeparam>
public interface IKafkaConsumer<TKey, TValue> : IAsyncDisposable, IDisposable
{
    /// <inheritdoc cref="KafkaConsumerBase.HasGroup"/>
    bool HasGroup { get; }

    /// <inheritdoc cref="KafkaConsumerBase.GroupMetadata"/>
    ConsumerGroupMetadata GroupMetadata { get; }

    /// <inheritdoc cref="KafkaConsumerBase.Assignment"/>
    IReadOnlyCollection<TopicPartition> Assignment { get; }

    /// <inheritdoc cref="KafkaConsumerBase.Assign"/>
    void Assign(IEnumerable<TopicPartition> partitions);

    /// <inheritdoc cref="KafkaConsumerBase.Subscribe(string)"/>
    void Subscribe(string topic);

    /// <inheritdoc cref="KafkaConsumerBase.Subscribe(IEnumerable{string}, IRebalanceListener)"/>
    void Subscribe(IEnumerable<string> topics, IRebalanceListener? listener = null);

    /// <inheritdoc cref="KafkaConsumerBase.Subscribe(Regex, IRebalanceListener)"/>
    void Subscribe(Regex pattern, IRebalanceListener? listener = null);

    /// <inheritdoc cref="KafkaConsumerBase.Unsubscribe"/>
    void Unsubscribe() => Assign([]);

    /// <inheritdoc cref="KafkaConsumerBase.EnforceRebalance"/>
    void EnforceRebalance();

    /// <inheritdoc cref="KafkaConsumer{TKey, TValue}.PollAsync"/>
    ValueTask<IReadOnlyList<ConsumeResult<TKey, TValue>>> PollAsync(
        TimeSpan wait, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumer{TKey, TValue}.ConsumeAsync"/>
    IAsyncEnumerable<ConsumeResult<TKey, TValue>> ConsumeAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumer{TKey, TValue}.ConsumeBatchesAsync"/>
    IAsyncEnumerable<IReadOnlyList<ConsumeResult<TKey, TValue>>> ConsumeBatchesAsync(
        CancellationToken cancellation = default);

    /// <summary>
    /// Handles records concurrently; records with equal keys one at a time and in order. See
    /// <see cref="KafkaConsumer{TKey, TValue}"/>.
    /// </summary>
    Task ForEachAsync(
        Func<ConsumeResult<TKey, TValue>, CancellationToken, ValueTask> handle,
        int parallelism,
        CancellationToken cancellation = default);

    /// <summary>
    /// Like the other overload, with a handler for records that cannot be deserialized.
    /// </summary>
    Task ForEachAsync(
        Func<ConsumeResult<TKey, TValue>, CancellationToken, ValueTask> handle,
        Func<RecordDeserializationException, CancellationToken, ValueTask> unreadable,
        int parallelism,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumer{TKey, TValue}.ProcessExactlyOnceAsync"/>
    Task ProcessExactlyOnceAsync(
        KafkaProducerBase producer,
        Func<IReadOnlyList<ConsumeResult<TKey, TValue>>, CancellationToken, Task> work,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumerBase.CommitAsync(CancellationToken)"/>
    Task CommitAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumer{TKey, TValue}.CommitAsync(ConsumeResult{TKey, TValue}, CancellationToken)"/>
    Task CommitAsync(ConsumeResult<TKey, TValue> record, CancellationToken cancellation = default);

    /// <summary>Commits offsets for the group: for each partition that of the next record to read.</summary>
    Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumerBase.CommittedAsync"/>
    Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> CommittedAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumer{TKey, TValue}.StoreOffset(ConsumeResult{TKey, TValue})"/>
    void StoreOffset(ConsumeResult<TKey, TValue> record);

    /// <inheritdoc cref="KafkaConsumerBase.StoreOffset(TopicPartition, Offset)"/>
    void StoreOffset(TopicPartition partition, Offset next);

    /// <inheritdoc cref="KafkaConsumerBase.Seek"/>
    void Seek(TopicPartition partition, Offset offset);

    /// <inheritdoc cref="KafkaConsumerBase.SeekToBeginning"/>
    void SeekToBeginning(TopicPartition partition);

    /// <inheritdoc cref="KafkaConsumerBase.SeekToEnd"/>
    void SeekToEnd(TopicPartition partition);

    /// <inheritdoc cref="KafkaConsumerBase.SeekAsync(DateTimeOffset, CancellationToken)"/>
    Task SeekAsync(DateTimeOffset time, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumerBase.SeekAsync(IEnumerable{TopicPartition}, DateTimeOffset, CancellationToken)"/>
    Task SeekAsync(
        IEnumerable<TopicPartition> partitions, DateTimeOffset time, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumerBase.Pause"/>
    void Pause(TopicPartition partition);

    /// <inheritdoc cref="KafkaConsumerBase.Resume"/>
    void Resume(TopicPartition partition);

    /// <inheritdoc cref="KafkaConsumerBase.Position"/>
    Offset? Position(TopicPartition partition);

    /// <inheritdoc cref="KafkaConsumerBase.EndOffset"/>
    Offset? EndOffset(TopicPartition partition);

    /// <inheritdoc cref="KafkaConsumerBase.ListOffsetsAsync"/>
    Task<IReadOnlyDictionary<TopicPartition, ListedOffset>> ListOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> wanted, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumerBase.TopicAsync"/>
    ValueTask<TopicInfo> TopicAsync(string topic, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaConsumerBase.CloseAsync"/>
    Task CloseAsync(CancellationToken cancellation = default);
}
