namespace Barnabas.Streams;

/// <summary>Updates and creates the sliding windows affected by a record.</summary>
internal sealed class SlidingAggregator<TKey, TValue, TAggregate>(
    SlidingWindows windows,
    string storeName,
    EmitStrategy strategy,
    Func<Maybe<TAggregate>> initializer,
    Func<TKey, TValue, Maybe<TAggregate>, TAggregate> aggregator,
    bool sendsOldValues)
    : WindowOperator<TKey, TValue, TAggregate>(storeName, strategy, sendsOldValues)
{
    private readonly long _size = windows.TimeDifferenceMs;
    private long _closeTime;

    public override void Process(in Record<TKey, TValue> record)
    {
        if (!record.HasKey || !record.HasValue)
        {
            Drop(record.HasKey ? DropReason.NoValue : DropReason.NoKey);
            return;
        }

        _closeTime = Observe(record.TimestampMs) - windows.GraceMs;
        if (Results.MustSendClosed(_closeTime))
        {
            SendClosed(record);
        }

        if (record.TimestampMs + _size < _closeTime)
        {
            Drop(DropReason.Late);
            return;
        }

        if (record.TimestampMs < _size)
        {
            ProcessEarly(record);
            return;
        }

        ProcessLate(record);
    }

    /// <summary>
    /// Processes a record whose left window starts at or after the Unix epoch. Iterates backward over the windows that
    /// the record can affect.
    /// </summary>
    private void ProcessLate(in Record<TKey, TValue> record)
    {
        long time = record.TimestampMs;
        HashSet<long> starts = [];
        Maybe<ValueAndTimestamp<TAggregate>> leftContent = default;
        Maybe<ValueAndTimestamp<TAggregate>> rightContent = default;
        bool hasLeft = false;
        bool hasRight = false;
        long? previous = null;
        foreach ((long start, ValueAndTimestamp<TAggregate> window) in Store.Fetch(
            record.Key, Math.Max(0, time - (2 * _size)), time + 1, backward: true))
        {
            starts.Add(start);
            long end = start + _size;
            if (start == time + 1)
            {
                hasRight = true;
            }
            else if (end > time)
            {
                // The first window found is the latest one. Its records after this one are the content of the right
                // window.
                rightContent = rightContent.HasValue ? rightContent : new Maybe<ValueAndTimestamp<TAggregate>>(window);
                Update(record, start, window);
            }
            else if (end == time)
            {
                hasLeft = true;
                Update(record, start, window);
                if (window.TimestampMs >= time)
                {
                    // An earlier record has the same timestamp, so all its windows exist and have been updated.
                    return;
                }

                previous = window.TimestampMs;
            }
            else
            {
                leftContent = new Maybe<ValueAndTimestamp<TAggregate>>(window);
                previous = window.TimestampMs;
                break;
            }
        }

        if (previous is { } before && !starts.Contains(before + 1) && before + 1 + _size >= time)
        {
            Create(record, before + 1, initializer());
        }

        if (!hasLeft)
        {
            bool continues = previous is { } last && time - _size <= last;
            Create(record, time - _size, continues ? Stamped.ValueOf(leftContent) : initializer());
        }

        if (!hasRight)
        {
            CreateRight(record, rightContent);
        }
    }

    /// <summary>
    /// Processes a record whose left window would start before the Unix epoch. All such records share one window, which
    /// starts at 0.
    /// </summary>
    private void ProcessEarly(in Record<TKey, TValue> record)
    {
        long time = record.TimestampMs;
        HashSet<long> starts = [];
        Maybe<ValueAndTimestamp<TAggregate>> combined = default;
        Maybe<ValueAndTimestamp<TAggregate>> rightContent = default;
        long? previous = null;
        foreach ((long start, ValueAndTimestamp<TAggregate> window) in Store.Fetch(record.Key, 0, time + 1))
        {
            starts.Add(start);
            if (start == 0)
            {
                combined = new Maybe<ValueAndTimestamp<TAggregate>>(window);
                previous = window.TimestampMs < time ? window.TimestampMs : null;
            }
            else if (start <= time)
            {
                rightContent = new Maybe<ValueAndTimestamp<TAggregate>>(window);
                Update(record, start, window);
            }
        }

        if (!rightContent.HasValue && combined.HasValue && combined.Value.TimestampMs > time)
        {
            rightContent = combined;
        }

        if (!starts.Contains(time + 1))
        {
            CreateRight(record, rightContent);
        }

        if (previous is { } before && !starts.Contains(before + 1))
        {
            Create(record, before + 1, initializer());
        }

        if (combined.HasValue)
        {
            Update(record, 0, combined.Value);
        }
        else
        {
            Create(record, 0, initializer());
        }
    }

    private void Update(in Record<TKey, TValue> record, long start, ValueAndTimestamp<TAggregate> window) =>
        Add(record, start, new Maybe<TAggregate>(window.Value), window.TimestampMs);

    private void Create(in Record<TKey, TValue> record, long start, Maybe<TAggregate> content) =>
        Add(record, start, content, record.TimestampMs);

    private void Add(in Record<TKey, TValue> record, long start, Maybe<TAggregate> before, long timestampMs)
    {
        Window window = new(start, start + _size);
        if (window.EndMs < _closeTime)
        {
            Drop(DropReason.Late);
            return;
        }

        Maybe<TAggregate> after = new(aggregator(record.Key, record.Value, before));
        Put(record, window, before, after, Math.Max(record.TimestampMs, timestampMs));
    }

    /// <summary>Creates the right window if there are later records for it.</summary>
    private void CreateRight(in Record<TKey, TValue> record, Maybe<ValueAndTimestamp<TAggregate>> content)
    {
        if (content.HasValue && content.Value.TimestampMs > record.TimestampMs)
        {
            long start = record.TimestampMs + 1;
            Put(record, new Window(start, start + _size), default, Stamped.ValueOf(content), content.Value.TimestampMs);
        }
    }

    private void SendClosed(in Record<TKey, TValue> record)
    {
        long last = _closeTime - _size - 1;
        if (last >= 0)
        {
            long first = Results.ClosedMs == TaskContext.Unknown ? 0 : Math.Max(0, Results.ClosedMs - _size);
            Results.SendClosed(Store.FetchAll(first, last), _closeTime, record.Headers);
        }
    }
}
