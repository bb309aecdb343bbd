using System.Runtime.CompilerServices;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// A member of a share group (KIP-932). The group distributes single records instead of partitions, as a queue does: it
/// can have more active members than partitions, and each record is acknowledged by itself. Requires Kafka 4.2 or
/// later.
/// </summary>
/// <typeparam name="TKey">The type of the record key; <see cref="Null"/> to ignore keys.</typeparam>
/// <typeparam name="TValue">The type of the record value.</typeparam>
/// <remarks>
/// <para>A member acquires a record for the group's <c>share.record.lock.duration.ms</c>, 30 s by default. When this
/// acquisition lock expires, the record becomes available to all members again. <see cref="RenewAsync"/> restarts the
/// duration; <see cref="ForEachAsync"/> does so automatically. Records are not delivered in order.</para>
/// <para>A record that cannot be deserialized is rejected, unless the cause is a failed lookup, such as that of its
/// schema: the consumer then keeps the record acquired, raises <see cref="ClientEventKind.LookupFailed"/> and
/// retries.</para>
/// <para>Only one poll may run at a time. <see cref="Acknowledge"/> and <see cref="RenewAsync"/> are
/// thread-safe.</para>
/// </remarks>
public sealed class KafkaShareConsumer<TKey, TValue> : IAsyncDisposable, IDisposable
{
    // The length of one poll within methods that wait for records without a limit.
    private static readonly TimeSpan PollWait = TimeSpan.FromSeconds(10);

    private readonly ShareConsumerSession _session;
    private readonly ShareReader<TKey, TValue> _reader;

    /// <summary>Creates a share consumer. It connects after <see cref="Subscribe"/>.</summary>
    /// <param name="options">The options of the consumer, with the id of the share group.</param>
    /// <param name="keys">The key deserializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <param name="values">The value deserializer; null selects the one in <see cref="Serdes"/> for the type.</param>
    /// <exception cref="ClientOptionException">The group id is missing, or another option is out of range.</exception>
    /// <exception cref="NotSupportedException"><see cref="Serdes"/> has no deserializer for a type.</exception>
    public KafkaShareConsumer(
        ShareConsumerOptions options, IDeserializer<TKey>? keys = null, IDeserializer<TValue>? values = null)
    {
        _session = new ShareConsumerSession(options);
        _reader = new ShareReader<TKey, TValue>(_session, new RecordDeserializer<TKey, TValue>(keys, values));
    }

    /// <summary>The duration of the acquisition lock; null until a broker has answered the first fetch.</summary>
    public TimeSpan? LockDuration => _session.LockDuration;

    /// <summary>Subscribes to topics as a member of the share group. Replaces the previous subscription.</summary>
    public void Subscribe(params IReadOnlyCollection<string> topics)
    {
        ArgumentNullException.ThrowIfNull(topics);
        _session.Subscribe(topics);
    }

    /// <summary>
    /// Returns the next records, at most <see cref="ShareConsumerOptions.PollRecordsMax"/>; an empty list if none
    /// arrived in time. With implicit acknowledgement, records of earlier polls that were not passed to
    /// <see cref="Acknowledge"/> are accepted now; see <see cref="ShareConsumerOptions.AcknowledgementMode"/>.
    /// </summary>
    /// <param name="wait">How long to wait for the first record.</param>
    /// <param name="cancellation">Stops waiting.</param>
    /// <exception cref="RecordDeserializationException">
    /// A record cannot be deserialized. It was rejected, and the next poll returns the other records.
    /// </exception>
    /// <exception cref="KafkaException">
    /// The coordinator or a broker returned an error that cannot be retried, or a batch is unreadable and its records
    /// were released or rejected. The other records of that response have been returned before.
    /// </exception>
    public async ValueTask<IReadOnlyList<SharedRecord<TKey, TValue>>> PollAsync(
        TimeSpan wait, CancellationToken cancellation = default) =>
        await _reader.PollAsync(wait, cancellation).ConfigureAwait(false);

    /// <summary>
    /// Returns all records as they arrive; the sequence does not end. With implicit acknowledgement, a record is
    /// accepted when the next one is requested, unless it was passed to <see cref="Acknowledge"/>. If the loop ends
    /// with a break or an exception, its last record and those not yet returned are released, to be redelivered to any
    /// member. With explicit acknowledgement, only the latter are released; see
    /// <see cref="ShareConsumerOptions.AcknowledgementMode"/>.
    /// </summary>
    /// <param name="cancellation">Ends the sequence with an <see cref="OperationCanceledException"/>.</param>
    public async IAsyncEnumerable<SharedRecord<TKey, TValue>> ConsumeAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        bool isImplicit = _session.Options.AcknowledgementMode == ShareAcknowledgementMode.Implicit;
        Queue<AcquiredRecord> acquired = new();
        try
        {
            while (true)
            {
                acquired = new(await _session.PollAsync(PollWait, cancellation).ConfigureAwait(false));
                while (acquired.TryPeek(out AcquiredRecord? record))
                {
                    cancellation.ThrowIfCancellationRequested();
                    _session.RenewIfDue();
                    // If the renewal failed, the lock may have expired and another member may have acquired the record.
                    if (!_session.IsAcquired(record))
                    {
                        acquired.Dequeue();
                        continue;
                    }

                    SharedRecord<TKey, TValue> read;
                    try
                    {
                        read = await _reader.ReadAsync(record, cancellation).ConfigureAwait(false);
                    }
                    catch (RecordDeserializationException)
                    {
                        // Releasing the others would cost each a delivery for every unreadable record before it.
                        _session.PutBack(acquired);
                        acquired.Clear();
                        throw;
                    }

                    if (!_session.IsAcquired(record))
                    {
                        // The lock was lost during a lookup.
                        acquired.Dequeue();
                    }
                    else if (isImplicit)
                    {
                        yield return read;
                        acquired.Dequeue();
                        _session.TryAcknowledge(record, Acknowledgement.Accept);
                    }
                    else
                    {
                        // With explicit acknowledgement, the application alone acknowledges records that it has
                        // received.
                        acquired.Dequeue();
                        yield return read;
                    }
                }
            }
        }
        finally
        {
            foreach (AcquiredRecord record in acquired)
            {
                _session.TryAcknowledge(record, Acknowledgement.Release);
            }
        }
    }

    /// <summary>
    /// Handles records concurrently and in no particular order. A record is accepted when its handler returns. Its
    /// acquisition lock is renewed until then if the broker supports that (KIP-1222), for at most
    /// <see cref="ShareConsumerOptions.PollIntervalMax"/>. Asks each broker for as many records as handlers are free.
    /// Runs until it is cancelled or a handler throws.
    /// </summary>
    /// <param name="handle">
    /// Handles one record; it may call <see cref="Acknowledge"/>. If it throws, the other handlers are cancelled and
    /// this method throws the same exception; unhandled records are released, to be redelivered to any member.
    /// </param>
    /// <param name="parallelism">The maximum number of records handled concurrently, at least 1.</param>
    /// <param name="cancellation">
    /// Stops handling. The method throws an <see cref="OperationCanceledException"/> after all running handlers have
    /// returned.
    /// </param>
    public async Task ForEachAsync(
        Func<SharedRecord<TKey, TValue>, CancellationToken, ValueTask> handle,
        int parallelism,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(handle);
        await HandleAllAsync(
            async (record, token) =>
            {
                await handle(record, token).ConfigureAwait(false);
                return new ShareOutcome(ShareOutcome.Step.Accept);
            },
            rejected: null,
            parallelism,
            cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Acknowledges a record. The acknowledgement is sent with a later poll or by <see cref="CommitAsync"/>.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The record was already acknowledged, or its acquisition lock has expired.
    /// </exception>
    public void Acknowledge(SharedRecord<TKey, TValue> record, Acknowledgement fate) =>
        _session.Acknowledge(record.Record.Raw, fate);

    /// <summary>Restarts the duration of a record's acquisition lock. Requires brokers with KIP-1222.</summary>
    /// <exception cref="KafkaException">
    /// The broker rejected the renewal, or does not support it (<see cref="ErrorCode.UnsupportedVersion"/>).
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// The record was already acknowledged, or its acquisition lock has expired.
    /// </exception>
    public Task RenewAsync(SharedRecord<TKey, TValue> record, CancellationToken cancellation = default) =>
        _session.RenewAsync(record.Record.Raw, cancellation);

    /// <summary>Sends the pending acknowledgements to the brokers and waits for the responses.</summary>
    /// <exception cref="KafkaException">
    /// A broker did not confirm all acknowledgements; the records may be redelivered.
    /// </exception>
    public Task CommitAsync(CancellationToken cancellation = default) => _session.CommitAsync(cancellation);

    /// <summary>Releases all records that were not acknowledged, leaves the group and closes the consumer.</summary>
    public ValueTask DisposeAsync() => _session.DisposeAsync();

    /// <summary>Like <see cref="DisposeAsync"/>, but can be cancelled.</summary>
    /// <param name="cancellation">
    /// Stops waiting for the cluster; the consumer is closed nevertheless. Acknowledgements that were not confirmed are
    /// reported to <see cref="ShareConsumerOptions.AcknowledgementFailed"/>.
    /// </param>
    public Task CloseAsync(CancellationToken cancellation = default) => _session.Close.RunAsync(cancellation);

    /// <summary>For a host: how the handlers of <c>ForEachAsync</c> stop, and whether one is stuck.</summary>
    internal HandlerControl Handlers => _session.Handlers;

    /// <summary>
    /// For a host that pauses: renews the locks of records that were fetched before, which would lose a delivery.
    /// </summary>
    internal Task KeepRecordsAsync(TimeSpan length, CancellationToken cancellation) =>
        _reader.WaitAsync(length, cancellation);

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks the thread.</summary>
    public void Dispose() => BlockingDisposal.Of(this);

    /// <summary>For a host: like <see cref="ForEachAsync"/>, but the handler decides about each record.</summary>
    /// <param name="handle">Handles one record.</param>
    /// <param name="rejected">
    /// Is notified of unreadable records; null to stop at the first, at a damaged batch and at a refused partition.
    /// </param>
    /// <param name="parallelism">The maximum number of records handled concurrently.</param>
    /// <param name="cancellation">Stops handling.</param>
    internal async Task HandleAllAsync(
        Func<SharedRecord<TKey, TValue>, CancellationToken, ValueTask<ShareOutcome>> handle,
        Action<RecordDeserializationException>? rejected,
        int parallelism,
        CancellationToken cancellation)
    {
        if (rejected is not null)
        {
            _session.ReportPartitionErrorsAsEvents();
        }

        using ShareHandling handling = new(_session, AttemptAsync, parallelism);
        try
        {
            await handling.RunAsync(cancellation).ConfigureAwait(false);
        }
        finally
        {
            Handlers.LookupFailure = null;
        }

        async ValueTask<ShareOutcome> AttemptAsync(AcquiredRecord record, CancellationToken token)
        {
            SharedRecord<TKey, TValue>? attempt;
            try
            {
                attempt = await _reader.TryReadAsync(record, token).ConfigureAwait(false);
            }
            catch (RecordDeserializationException error) when (rejected is not null)
            {
                rejected(error);
                return new ShareOutcome(ShareOutcome.Step.None) { Failure = error };
            }

            if (attempt is not { } read)
            {
                return new ShareOutcome(ShareOutcome.Step.Retry, _reader.RetryDelay);
            }

            return _session.IsAcquired(record)
                ? await handle(read, token).ConfigureAwait(false)
                : new ShareOutcome(ShareOutcome.Step.None);
        }
    }
}
