using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The common part of <see cref="KafkaConsumer"/> and <see cref="KafkaConsumer{TKey, TValue}"/>: assignment, positions
/// and commits.
/// </summary>
/// <remarks>
/// <para>A consumer is either assigned partitions directly (<see cref="Assign"/>) or subscribes as a member of a group
/// (<see cref="Subscribe(string)"/>). Delivery is at least once: the records that a poll returned count as processed
/// when the next poll begins.</para>
/// <para>Only one poll may run at a time; a concurrent one throws an <see cref="InvalidOperationException"/>. Disposing
/// is allowed at any time: a running poll then throws an <see cref="ObjectDisposedException"/>, and the consumer leaves
/// its group. A group member must poll at least every <see cref="ConsumerOptions.PollIntervalMax"/>; heartbeats are
/// sent in the background. Records are prefetched between polls.</para>
/// </remarks>
public abstract class KafkaConsumerBase : IAsyncDisposable, IDisposable
{
    /// <summary>The length of one poll within methods that wait for records without a limit.</summary>
    private protected static readonly TimeSpan PollWait = TimeSpan.FromSeconds(10);

    private protected KafkaConsumerBase(ConsumerOptions options) => Session = new ConsumerSession(options);

    private protected ConsumerSession Session { get; }

    /// <summary>True if the options name a group, which subscribing and committing require.</summary>
    public bool HasGroup => Session.HasGroup;

    /// <summary>The current group membership of this consumer, to be sent with the offsets of a transaction.</summary>
    /// <exception cref="InvalidOperationException">The options name no group.</exception>
    public ConsumerGroupMetadata GroupMetadata => Session.Group.Metadata;

    /// <summary>The partitions that are currently assigned to this consumer.</summary>
    public IReadOnlyCollection<TopicPartition> Assignment => Session.Partitions.All();

    /// <summary>
    /// Assigns exactly these partitions, without group management. Replaces the previous assignment or subscription;
    /// in the latter case the next poll leaves the group.
    /// </summary>
    public void Assign(IEnumerable<TopicPartition> partitions) => Session.Assign(partitions);

    /// <summary>
    /// Subscribes to a topic as a member of the group. Replaces the previous subscription or assignment. Partitions are
    /// assigned during the next polls.
    /// </summary>
    /// <exception cref="InvalidOperationException">The options name no group.</exception>
    public void Subscribe(string topic) => Subscribe([topic]);

    /// <summary>
    /// Subscribes to topics as a member of the group. Replaces the previous subscription or assignment. Partitions are
    /// assigned during the next polls.
    /// </summary>
    /// <param name="topics">The names of the topics; if empty, the next poll leaves the group.</param>
    /// <param name="listener">Called when the assignment changes; null for none.</param>
    /// <exception cref="InvalidOperationException">The options name no group.</exception>
    public void Subscribe(IEnumerable<string> topics, IRebalanceListener? listener = null)
    {
        ArgumentNullException.ThrowIfNull(topics);
        Session.Subscribe(new Subscription(topics, listener));
    }

    /// <summary>
    /// Subscribes to all topics whose whole name matches the pattern, including those created later. Kafka's internal
    /// topics are excluded.
    /// </summary>
    /// <exception cref="InvalidOperationException">The options name no group.</exception>
    public void Subscribe(Regex pattern, IRebalanceListener? listener = null)
    {
        ArgumentNullException.ThrowIfNull(pattern);
        Session.Subscribe(new Subscription(pattern, listener));
    }

    /// <summary>
    /// Ends the subscription or the assignment. The next poll, or closing the consumer, revokes the partitions of a
    /// subscription and leaves the group.
    /// </summary>
    public void Unsubscribe() => Session.Assign([]);

    /// <summary>
    /// Requests a rebalance although neither members nor subscriptions have changed. Has no such effect with
    /// <see cref="GroupProtocol.Consumer"/>, where the coordinator decides.
    /// </summary>
    public void EnforceRebalance() => Session.Group.RequestRebalance();

    /// <summary>
    /// Sets the position of a partition. Records fetched before are discarded; those that are being handled
    /// concurrently count as processed.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The offset is negative. For the beginning and the end there are <see cref="SeekToBeginning"/> and
    /// <see cref="SeekToEnd"/>.
    /// </exception>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public void Seek(TopicPartition partition, Offset offset)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset.Value, nameof(offset));
        Session.Move(partition, state => state.MoveTo(offset.Value));
    }

    /// <summary>Sets the position of a partition to its first available offset, which the next poll looks up.</summary>
    public void SeekToBeginning(TopicPartition partition) =>
        Session.Move(partition, static state => state.ResetPosition(AutoOffsetReset.Earliest));

    /// <summary>Sets the position of a partition to its end offset, which the next poll looks up.</summary>
    public void SeekToEnd(TopicPartition partition) =>
        Session.Move(partition, static state => state.ResetPosition(AutoOffsetReset.Latest));

    /// <summary>
    /// Sets the position of each assigned partition to its first record with this timestamp or a later one, or to the
    /// end if there is none.
    /// </summary>
    /// <exception cref="InvalidOperationException">No partition is assigned.</exception>
    public Task SeekAsync(DateTimeOffset time, CancellationToken cancellation = default) =>
        Assignment is { Count: > 0 } partitions
            ? SeekAsync(partitions, time, cancellation)
            : throw new InvalidOperationException(
                "No partition is assigned to this consumer yet. Those of a group are assigned during polls: seek in "
                + $"{nameof(IRebalanceListener)}.{nameof(IRebalanceListener.OnAssignedAsync)}.");

    /// <summary>
    /// Like the overload for all assigned partitions. With the new partitions that
    /// <see cref="IRebalanceListener.OnAssignedAsync"/> receives, it leaves the others where they are.
    /// </summary>
    /// <exception cref="InvalidOperationException">One of the partitions is not assigned.</exception>
    public async Task SeekAsync(
        IEnumerable<TopicPartition> partitions, DateTimeOffset time, CancellationToken cancellation = default)
    {
        List<TopicPartition> wanted = [.. partitions];
        // Look up the ends first, so that records appended between the two lookups are not skipped.
        IReadOnlyDictionary<TopicPartition, ListedOffset> ends = await ListOffsetsAsync(
            wanted.ToDictionary(static partition => partition, static _ => OffsetSpec.Latest), cancellation)
            .ConfigureAwait(false);
        IReadOnlyDictionary<TopicPartition, ListedOffset> found = await ListOffsetsAsync(
            wanted.ToDictionary(static partition => partition, _ => OffsetSpec.At(time)), cancellation)
            .ConfigureAwait(false);
        foreach (TopicPartition partition in wanted)
        {
            Seek(partition, (found[partition].Offset ?? ends[partition].Offset)!.Value);
        }
    }

    /// <summary>
    /// Stops returning records of a partition until <see cref="Resume"/> is called. It stays assigned.
    /// </summary>
    public void Pause(TopicPartition partition) =>
        Session.Partitions.With(partition, static state => state.IsPaused = true);

    /// <summary>Resumes a partition after <see cref="Pause"/>.</summary>
    public void Resume(TopicPartition partition) =>
        Session.Partitions.With(partition, static state => state.IsPaused = false);

    /// <summary>
    /// The offset of the next record that a poll returns from this partition; null until it is determined.
    /// </summary>
    public Offset? Position(TopicPartition partition) => Session.Partitions.With<Offset?>(
        partition, static state => state.Position is { } position ? new Offset(position) : null);

    /// <summary>
    /// The high watermark of this partition as of the last fetch; null before the first. The difference to
    /// <see cref="Position"/> is the consumer's lag.
    /// </summary>
    public Offset? EndOffset(TopicPartition partition) => Session.Partitions.With<Offset?>(
        partition, static state => state.HighWatermark >= 0 ? new Offset(state.HighWatermark) : null);

    /// <summary>
    /// The end of what this consumer can read of a partition, as of the last fetch; null before the first. With
    /// <see cref="IsolationLevel.ReadCommitted"/>, open transactions are after it.
    /// </summary>
    internal Offset? ReadableEnd(TopicPartition partition) =>
        Session.Options.IsolationLevel == IsolationLevel.ReadUncommitted
            ? EndOffset(partition)
            : Session.Partitions.With<Offset?>(
                partition, static state => state.LastStableOffset >= 0 ? new Offset(state.LastStableOffset) : null);

    /// <summary>Looks up offsets of partitions, assigned or not: the first, the last, or by timestamp.</summary>
    /// <exception cref="KafkaException">
    /// The lookup failed or took longer than <see cref="ConsumerOptions.CallTimeout"/>.
    /// </exception>
    public Task<IReadOnlyDictionary<TopicPartition, ListedOffset>> ListOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> wanted, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        return Session.ListOffsetsAsync(wanted, Session.Options.IsolationLevel, cancellation);
    }

    /// <summary>The end offset of a partition with its open transactions, whatever this consumer reads.</summary>
    internal Task<IReadOnlyDictionary<TopicPartition, ListedOffset>> ListHighWatermarksAsync(
        IEnumerable<TopicPartition> partitions, CancellationToken cancellation) => Session.ListOffsetsAsync(
            partitions.ToDictionary(static partition => partition, static _ => OffsetSpec.Latest),
            IsolationLevel.ReadUncommitted,
            cancellation);

    /// <summary>
    /// Marks the records of a partition before this offset as processed. Automatic commits and
    /// <see cref="CommitAsync(CancellationToken)"/> commit it. May be called on any thread, also during a poll; the
    /// last call counts, even with a lower offset. Requires <see cref="ConsumerOptions.EnableAutoOffsetStore"/> to be
    /// false.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="next">The offset of the next record to process.</param>
    /// <exception cref="InvalidOperationException">
    /// The partition is not assigned: it was revoked, and its next owner reads what is not committed. Or the options do
    /// not permit this call.
    /// </exception>
    public void StoreOffset(TopicPartition partition, Offset next) =>
        Session.StoreOffset(partition, new CommittedOffset(next));

    private protected void Store(in ConsumeResult processed) => Session.StoreOffset(
        processed.Partition, new CommittedOffset(processed.Offset + 1) { LeaderEpoch = processed.LeaderEpoch });

    /// <summary>
    /// Commits the current positions, which marks all records returned so far as processed. In an <c>await foreach</c>
    /// loop, that includes the current record. Commits the stored offsets instead if
    /// <see cref="ConsumerOptions.EnableAutoOffsetStore"/> is false.
    /// </summary>
    /// <inheritdoc cref="CommitAsync(IReadOnlyDictionary{TopicPartition, CommittedOffset}, CancellationToken)"/>
    public Task CommitAsync(CancellationToken cancellation = default) =>
        CommitAsync(Session.FinishPolled(), cancellation);

    /// <summary>Commits offsets for the group.</summary>
    /// <param name="offsets">
    /// For each partition the offset of the next record to read. Partitions without an entry keep their committed
    /// offset.
    /// </param>
    /// <param name="cancellation">Stops waiting; the offsets may be committed nevertheless.</param>
    /// <exception cref="KafkaException">
    /// The commit was rejected. After a rebalance the error is <see cref="ErrorCode.IllegalGeneration"/>,
    /// <see cref="ErrorCode.UnknownMemberId"/> or <see cref="ErrorCode.RebalanceInProgress"/>: continue polling; the
    /// records are redelivered to the new owner of the partition.
    /// </exception>
    /// <exception cref="InvalidOperationException">The options name no group.</exception>
    public Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        return Session.CommitAsync(offsets, cancellation);
    }

    private protected async Task CommitAsync(
        TopicPartition partition, Offset processed, LeaderEpoch epoch, CancellationToken cancellation)
    {
        if (Session.Partitions.Commit(partition, processed, epoch) is { } next)
        {
            await CommitAsync(
                new Dictionary<TopicPartition, CommittedOffset> { [partition] = next }, cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Returns the committed offsets of the group; partitions without one are omitted.</summary>
    /// <exception cref="InvalidOperationException">The options name no group.</exception>
    public async Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> CommittedAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation = default) =>
        await Session.GroupOffsets.FetchAsync(partitions, cancellation).ConfigureAwait(false);

    /// <summary>
    /// Like <see cref="CommittedAsync"/>, but does not wait for transactions that contain newer offsets.
    /// </summary>
    internal async Task<IReadOnlyDictionary<TopicPartition, CommittedOffset>> CommittedSoFarAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) =>
        await Session.GroupOffsets.FetchAsync(partitions, cancellation, requireStable: false).ConfigureAwait(false);

    /// <summary>Polls for this long without returning records, so that the group can rebalance meanwhile.</summary>
    /// <exception cref="KafkaException">As with a poll.</exception>
    internal async Task IdleAsync(TimeSpan time, CancellationToken cancellation) =>
        await Session.PollAsync(time, recordsMax: 0, cancellation).ConfigureAwait(false);

    /// <summary>For a host: how the handlers of <c>ForEachAsync</c> stop, and whether one is stuck.</summary>
    internal HandlerControl Handlers => Session.Handlers;

    /// <inheritdoc cref="CloseOnce.DisposalLimit"/>
    internal void LimitDisposal(Func<CancellationToken> limit) => Session.LimitDisposal(limit);

    /// <summary>The topics in the latest metadata, which include the subscribed ones.</summary>
    internal IReadOnlyDictionary<string, TopicInfo> KnownTopics => Session.Metadata.Current.Topics;

    /// <summary>
    /// Returns a topic with its partitions, from cached metadata or, if it is not cached, from the cluster.
    /// </summary>
    public ValueTask<TopicInfo> TopicAsync(string topic, CancellationToken cancellation = default) =>
        Session.Metadata.TopicAsync(topic, Session.Options.CallTimeout, cancellation);

    /// <summary>
    /// Leaves the group and closes the consumer. With automatic commit, first commits the offsets of processed records.
    /// The records of the last poll do not count as processed, because an exception may have interrupted the
    /// application; use <see cref="CloseAsync"/> if they are.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await Session.DisposeAsync().ConfigureAwait(false);
        GC.SuppressFinalize(this);
    }

    /// <summary>
    /// Like <see cref="DisposeAsync"/>, but blocks the thread. For callers that cannot await; <c>await using</c> is
    /// better.
    /// </summary>
    public void Dispose()
    {
        BlockingDisposal.Of(this);
        GC.SuppressFinalize(this);
    }

    /// <summary>
    /// Marks all returned records as processed, commits their offsets if automatic commit is enabled, leaves the group
    /// and closes the consumer.
    /// </summary>
    /// <param name="cancellation">
    /// Stops waiting for the cluster; the consumer is closed nevertheless, and uncommitted records are redelivered.
    /// The wait is always limited by <see cref="ClientOptions.RequestTimeout"/>.
    /// </param>
    public Task CloseAsync(CancellationToken cancellation = default) =>
        Session.CloseAsync(keepPolled: false, cancellation);

    private protected async IAsyncEnumerable<IReadOnlyList<TRecord>> PollBatchesAsync<TRecord>(
        Func<CancellationToken, ValueTask<IReadOnlyList<TRecord>>> poll,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        while (true)
        {
            IReadOnlyList<TRecord> batch = await poll(cancellation).ConfigureAwait(false);
            bool isFinished = false;
            try
            {
                if (batch.Count > 0)
                {
                    yield return batch;
                }

                isFinished = true;
            }
            finally
            {
                if (!isFinished)
                {
                    Session.UnreadPolled();
                }
            }
        }
    }
}
