namespace Barnabas.Streams;

/// <summary>
/// One side of a stream-stream join. In a left or outer join, a record without a partner is stored until its window has
/// closed, and is then joined with null.
/// </summary>
internal sealed class StreamJoin<TKey, TThis, TOther, TLeft, TRight, TResult>(
    StreamJoinSide<TKey, TThis, TOther, TLeft, TRight, TResult> side) : Operator<TKey, TThis, TKey, TResult>
{
    private WindowStore<TKey, TOther>? _others;
    private KeyValueStore<JoinSideKey<TKey>, IReadOnlyList<JoinSideValue<TLeft, TRight>>>? _waiting;
    private JoinClock? _clock;

    public override void Initialize(IProcessorContext<TKey, TResult> context)
    {
        base.Initialize(context);
        _clock = Operating.Task.ClockOf(side.JoinName);
        _others = context.GetStateStore<WindowStore<TKey, TOther>>(side.OtherStore);
        if (side.WaitingStore is { } waiting)
        {
            _waiting = context.GetStateStore<
                KeyValueStore<JoinSideKey<TKey>, IReadOnlyList<JoinSideValue<TLeft, TRight>>>>(waiting);
        }
    }

    public override void Process(in Record<TKey, TThis> record)
    {
        long time = record.TimestampMs;
        _clock!.StreamTimeMs = Math.Max(_clock.StreamTimeMs, time);
        if (!record.HasKey && record.HasValue && side.IsOuter)
        {
            Forward(record.WithValue(side.Joiner(record.MaybeKey, record.MaybeValue, default)));
            return;
        }

        if (!record.HasKey || !record.HasValue)
        {
            Drop(record.HasKey ? DropReason.NoValue : DropReason.NoKey);
            return;
        }

        if (time == _clock.StreamTimeMs && _waiting is not null)
        {
            SendUnjoined(record);
        }

        long until = Math.Max(0, time + side.AfterMs);
        bool joined = false;
        foreach ((long otherTime, TOther other) in _others!.Fetch(record.Key, Math.Max(0, time - side.BeforeMs), until))
        {
            joined = true;
            RemoveUnjoined(new JoinSideKey<TKey>(record.Key, otherTime, !side.IsLeft));
            TResult result = side.Joiner(record.MaybeKey, record.MaybeValue, new Maybe<TOther>(other));
            Forward(record.WithValue(result).WithTimestamp(Math.Max(time, otherTime)));
        }

        if (!joined && side.IsOuter)
        {
            if (_waiting is null || until < _clock.StreamTimeMs)
            {
                Forward(record.WithValue(side.Joiner(record.MaybeKey, record.MaybeValue, default)));
            }
            else
            {
                StoreUnjoined(record);
            }
        }
    }

    private void StoreUnjoined(in Record<TKey, TThis> record)
    {
        _clock!.OldestWaitingMs = Math.Min(_clock.OldestWaitingMs, record.TimestampMs);
        JoinSideKey<TKey> key = new(record.Key, record.TimestampMs, side.IsLeft);
        IReadOnlyList<JoinSideValue<TLeft, TRight>> values =
            _waiting!.TryGet(key, out IReadOnlyList<JoinSideValue<TLeft, TRight>>? before) ? before : [];
        _waiting.Put(key, [.. values, side.Wrap(record.MaybeValue)]);
    }

    private void RemoveUnjoined(JoinSideKey<TKey> key)
    {
        if (_waiting is not null && _waiting.TryGet(key, out _))
        {
            _waiting.Delete(key);
        }
    }

    /// <summary>Forwards the results for unjoined records whose window has closed, oldest first.</summary>
    private void SendUnjoined(in Record<TKey, TThis> record)
    {
        JoinClock clock = _clock!;
        bool allAreOpen = clock.OldestWaitingMs != long.MaxValue
            && clock.OldestWaitingMs + side.AfterMs + side.GraceMs >= clock.StreamTimeMs;
        if (allAreOpen || Operating.Task.WallClockMs < clock.NextCheckMs)
        {
            return;
        }

        clock.NextCheckMs = Operating.Task.WallClockMs + Operating.Task.EmitIntervalMs;
        clock.OldestWaitingMs = long.MaxValue;
        bool leftIsOpen = false;
        bool rightIsOpen = false;
        foreach ((JoinSideKey<TKey> key, IReadOnlyList<JoinSideValue<TLeft, TRight>> values) in _waiting!.All())
        {
            clock.OldestWaitingMs = key.TimestampMs;
            if (leftIsOpen && rightIsOpen)
            {
                break;
            }

            long lookAhead = key.IsLeft ? side.WindowAfterMs : side.WindowBeforeMs;
            if (key.TimestampMs + lookAhead + side.GraceMs >= clock.StreamTimeMs)
            {
                leftIsOpen |= key.IsLeft;
                rightIsOpen |= !key.IsLeft;
                if (leftIsOpen && rightIsOpen && values.Count > 1)
                {
                    // Java iterates over single values, so its next value has the same timestamp as this one.
                    break;
                }

                continue;
            }

            foreach (JoinSideValue<TLeft, TRight> value in values)
            {
                Forward(new Record<TKey, TResult>(
                    key.Key, side.JoinAlone(new Maybe<TKey>(key.Key), value), key.TimestampMs, record.Headers));
            }

            _waiting.Delete(key);
        }
    }
}
