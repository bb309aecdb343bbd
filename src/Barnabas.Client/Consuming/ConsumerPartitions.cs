using System.Runtime.InteropServices;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>The assigned partitions of a consumer and their positions. Guarded by the consumer's lock.</summary>
internal sealed class ConsumerPartitions(Lock gate, Fetcher fetcher)
{
    private readonly SortedDictionary<(string Topic, int Partition), PartitionState> _states =
        new(Comparer<(string Topic, int Partition)>.Create(static (left, right) =>
            string.CompareOrdinal(left.Topic, right.Topic) is var order && order != 0
                ? order
                : left.Partition.CompareTo(right.Partition)));

    /// <inheritdoc cref="Fetcher.Handling"/>
    public IRecordHandling? Handling => fetcher.Handling;

    /// <summary>False if only those records count as processed whose offsets the application stores.</summary>
    public bool StoresPositions { get; init; } = true;

    /// <summary>
    /// Replaces the assignment. Partitions that remain assigned keep their positions and fetched records.
    /// </summary>
    public void Set(IEnumerable<TopicPartition> partitions)
    {
        lock (gate)
        {
            Dictionary<TopicPartition, PartitionState> before = [];
            foreach (PartitionState state in _states.Values)
            {
                before[state.Partition] = state;
            }

            _states.Clear();
            foreach (TopicPartition partition in partitions)
            {
                _states[(partition.Topic, partition.Partition)] =
                    before.GetValueOrDefault(partition) ?? new PartitionState(partition);
            }

            fetcher.SetStates([.. _states.Values]);
        }
    }

    public List<TopicPartition> All()
    {
        lock (gate)
        {
            return [.. _states.Values.Select(state => state.Partition)];
        }
    }

    /// <summary>Runs <paramref name="action"/> on the state of one partition, under the lock.</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public T With<T>(TopicPartition partition, Func<PartitionState, T> action)
    {
        lock (gate)
        {
            return _states.TryGetValue((partition.Topic, partition.Partition), out PartitionState? state)
                ? action(state)
                : throw new InvalidOperationException($"{partition} is not assigned to this consumer.");
        }
    }

    /// <summary>Sets <see cref="Handling"/>, which then says which records are processed.</summary>
    /// <exception cref="InvalidOperationException">Another one has not ended.</exception>
    public void BeginHandling(IRecordHandling handling)
    {
        lock (gate)
        {
            if (Handling is not null)
            {
                throw new InvalidOperationException("ForEachAsync is running. A consumer allows one call at a time.");
            }

            fetcher.Handling = handling;
        }
    }

    public void EndHandling() => fetcher.Handling = null;

    /// <summary>Takes fetched records.</summary>
    /// <param name="results">Receives them.</param>
    /// <param name="countMax">The maximum number of records.</param>
    /// <param name="handling">Handles them; null if the application does.</param>
    public void Take(List<ConsumeResult> results, int countMax, IRecordHandling? handling)
    {
        // Under one lock: a seek either prevents that these records are taken, or the handling knows them already.
        lock (gate)
        {
            fetcher.Take(results, countMax);
            handling?.Add(CollectionsMarshal.AsSpan(results));
        }
    }

    /// <summary>Changes the position of a partition for the application.</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned.</exception>
    public void Move(TopicPartition partition, Action<PartitionState> move) => With(partition, state =>
    {
        move(state);
        Handling?.Restart(partition);
        return true;
    });

    /// <summary>
    /// The records of a partition that were handled before an earlier one; empty if it is no longer assigned.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="countMax">The maximum number of records to remember, if there are none yet.</param>
    public FinishedAhead FinishedAhead(TopicPartition partition, int countMax)
    {
        lock (gate)
        {
            return _states.TryGetValue((partition.Topic, partition.Partition), out PartitionState? state)
                ? state.FinishedAhead ??= new FinishedAhead(countMax)
                : new FinishedAhead(countMax);
        }
    }

    /// <summary>Runs <paramref name="action"/> on the state of each partition, under the lock.</summary>
    public void ForEach(Action<PartitionState> action)
    {
        lock (gate)
        {
            foreach (PartitionState state in _states.Values)
            {
                action(state);
            }
        }
    }

    /// <summary>
    /// For each partition that was fetched, the number of records from the first that is not processed yet to the high
    /// watermark of the last fetch.
    /// </summary>
    public List<(TopicPartition Partition, long Records)> Lags()
    {
        List<(TopicPartition, long)> lags = [];
        ForEach(state =>
        {
            if (state is { Position: { } position, HighWatermark: >= 0 })
            {
                long finished = StoresPositions
                    ? Handling?.FirstUnfinished(state.Partition) ?? position
                    : state.Stored?.Offset.Value ?? state.FirstPosition;
                lags.Add((state.Partition, Math.Max(0, state.HighWatermark - finished)));
            }
        });
        return lags;
    }

    /// <summary>The partitions whose records are all processed, each once for the same end.</summary>
    public List<PartitionEnd> TakeEnds(IsolationLevel isolation)
    {
        List<PartitionEnd> ends = [];
        ForEach(state =>
        {
            long end = isolation == IsolationLevel.ReadCommitted ? state.LastStableOffset : state.HighWatermark;
            if (state.Position == end && state.ReportedEnd != end && Handling?.FirstUnfinished(state.Partition) is null)
            {
                state.ReportedEnd = end;
                ends.Add(new PartitionEnd(state.Partition, new Offset(end)));
            }
        });
        return ends;
    }

    /// <summary>
    /// The offset to commit for each partition: that of the first record that is not processed yet. Without partitions
    /// of which nothing is processed as far as this consumer knows.
    /// </summary>
    public Dictionary<TopicPartition, CommittedOffset> Processed()
    {
        if (StoresPositions)
        {
            return Positions();
        }

        Dictionary<TopicPartition, CommittedOffset> stored = [];
        ForEach(state =>
        {
            if (state.Stored is { } offset)
            {
                stored[state.Partition] = offset;
            }
        });
        return stored;
    }

    /// <summary>
    /// Returns <see cref="Processed"/> for the last commit of partitions that are being revoked. From then on
    /// <see cref="Store"/> refuses them.
    /// </summary>
    public Dictionary<TopicPartition, CommittedOffset> ProcessedFinally(IReadOnlyCollection<TopicPartition> revoked)
    {
        lock (gate)
        {
            SetFinal(revoked, isFinal: true);
            return Processed();
        }
    }

    /// <summary>Permits to store offsets again, after a revocation that was not completed.</summary>
    public void ContinueStoring(IReadOnlyCollection<TopicPartition> revoked) => SetFinal(revoked, isFinal: false);

    /// <summary>Stores the offset of the next record to process, for the next commit.</summary>
    /// <exception cref="InvalidOperationException">The partition is not assigned, or no longer.</exception>
    public void Store(TopicPartition partition, CommittedOffset next) => With(partition, state =>
        state.IsStoredOffsetFinal
            ? throw new InvalidOperationException($"{partition} is being revoked; its last offset is committed.")
            : state.Stored = next);

    /// <summary>
    /// The offset of the first record of each partition that polls have not returned yet, or that is being handled.
    /// </summary>
    public Dictionary<TopicPartition, CommittedOffset> Positions()
    {
        Dictionary<TopicPartition, CommittedOffset> positions = [];
        ForEach(state =>
        {
            if (state.Position is { } position)
            {
                long finished = Handling?.FirstUnfinished(state.Partition) ?? position;
                positions[state.Partition] = new CommittedOffset(new Offset(finished))
                {
                    LeaderEpoch = finished == position ? state.LastEpoch : LeaderEpoch.None,
                };
            }
        });
        return positions;
    }

    /// <summary>
    /// The offset to commit for a record that the application has processed: that of the next one or, while records are
    /// handled concurrently, of an earlier one that is not processed. Null for nothing, after a seek.
    /// </summary>
    /// <exception cref="KafkaException">The partition was lost.</exception>
    public CommittedOffset? Commit(TopicPartition partition, Offset processed, LeaderEpoch epoch)
    {
        long next = processed.Value + 1;
        return (Handling is { } handling ? handling.Commit(partition, processed.Value) : next) is { } committed
            ? new CommittedOffset(new Offset(committed))
            {
                LeaderEpoch = committed == next ? epoch : LeaderEpoch.None,
            }
            : null;
    }

    private void SetFinal(IReadOnlyCollection<TopicPartition> revoked, bool isFinal)
    {
        lock (gate)
        {
            foreach (TopicPartition partition in revoked)
            {
                if (_states.TryGetValue((partition.Topic, partition.Partition), out PartitionState? state))
                {
                    state.IsStoredOffsetFinal = isFinal;
                }
            }
        }
    }
}
