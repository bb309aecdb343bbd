namespace Barnabas.Streams;

/// <summary>Aggregates the values of each key by session. A record can extend a session or merge several.</summary>
/// <param name="initializer">Returns the initial aggregate of a session; may be missing.</param>
/// <param name="merger">Merges the aggregates of two sessions.</param>
internal sealed class SessionAggregate<TKey, TValue, TAggregate>(
    SessionWindows windows,
    StoreBuilder store,
    EmitStrategy strategy,
    Func<Maybe<TAggregate>> initializer,
    Func<TKey, TValue, Maybe<TAggregate>, TAggregate> aggregator,
    Func<TKey, Maybe<TAggregate>, TAggregate, TAggregate> merger)
    : AggregateOrigin<Windowed<TKey>, TAggregate>(store)
{
    public override ITableView<Windowed<TKey>, TAggregate> CreateView() =>
        new SessionStoreView<TKey, TAggregate>(StoreName);

    public Processor<TKey, TValue, Windowed<TKey>, Change<TAggregate>> CreateProcessor() =>
        new Worker(windows, StoreName, strategy, initializer, aggregator, merger, SendsOldValues);

    private sealed class Worker(
        SessionWindows windows,
        string storeName,
        EmitStrategy strategy,
        Func<Maybe<TAggregate>> initializer,
        Func<TKey, TValue, Maybe<TAggregate>, TAggregate> aggregator,
        Func<TKey, Maybe<TAggregate>, TAggregate, TAggregate> merger,
        bool sendsOldValues)
        : Operator<TKey, TValue, Windowed<TKey>, Change<TAggregate>>
    {
        private SessionStore<TKey, TAggregate>? _store;
        private WindowResults<TKey, TAggregate>? _results;
        private long _newestMs = TaskContext.Unknown;

        public override void Initialize(IProcessorContext<Windowed<TKey>, Change<TAggregate>> context)
        {
            base.Initialize(context);
            SessionStore<TKey, TAggregate> store = context.GetStateStore<SessionStore<TKey, TAggregate>>(storeName);
            _store = store;
            _results = new WindowResults<TKey, TAggregate>(context, store, strategy, sendsOldValues);
            store.OnFlush = _results.OnFlush(change =>
            {
                Windowed<TKey> key = store.ReadKey(change.Key, change.Context.Headers);
                return (key, store.ReadValue(change.Before), store.ReadValue(change.After), key.Window.EndMs);
            });
        }

        public override void Process(in Record<TKey, TValue> record)
        {
            if (!record.HasKey || !record.MaybeValue.CanBePassed)
            {
                Drop(record.HasKey ? DropReason.NoValue : DropReason.NoKey);
                return;
            }

            _newestMs = Math.Max(_newestMs, record.TimestampMs);
            long closeTime = _newestMs - windows.GraceMs - windows.GapMs;
            if (_results!.MustSendClosed(closeTime) && closeTime - 1 >= Math.Max(0, _results.ClosedMs))
            {
                // In Java's order: by end, start and key.
                _results.SendClosed(
                    _store!.FetchAll(Math.Max(0, _results.ClosedMs), closeTime - 1)
                        .OrderBy(static session => session.Key.Window.EndMs)
                        .ThenBy(static session => session.Key.Window.StartMs)
                        .Select(static session => new KeyValuePair<Windowed<TKey>, ValueAndTimestamp<TAggregate>>(
                            session.Key,
                            new ValueAndTimestamp<TAggregate>(session.Value, session.Key.Window.EndMs))),
                    closeTime,
                    record.Headers);
            }

            Merge(record, closeTime);
        }

        /// <summary>Merges the record and all sessions within the inactivity gap into one session.</summary>
        private void Merge(in Record<TKey, TValue> record, long closeTime)
        {
            Window alone = new(record.TimestampMs, record.TimestampMs);
            Window session = alone;
            Maybe<TAggregate> aggregate = initializer();
            List<KeyValuePair<Windowed<TKey>, TAggregate>> touched = [.. _store!.FindSessions(
                record.Key, record.TimestampMs - windows.GapMs, record.TimestampMs + windows.GapMs)];
            foreach ((Windowed<TKey> other, TAggregate value) in touched)
            {
                aggregate = new Maybe<TAggregate>(merger(record.Key, aggregate, value));
                session = new Window(
                    Math.Min(session.StartMs, other.Window.StartMs), Math.Max(session.EndMs, other.Window.EndMs));
            }

            if (session.EndMs < closeTime)
            {
                Drop(DropReason.Late);
                return;
            }

            if (session != alone)
            {
                foreach ((Windowed<TKey> other, TAggregate value) in touched)
                {
                    _store.Remove(other);
                    Send(other, default, new Maybe<TAggregate>(value));
                }
            }

            Windowed<TKey> key = new(record.Key, session);
            Maybe<TAggregate> after = new(aggregator(record.Key, record.Value, aggregate));
            _store.Put(key, after);
            Send(key, after, default);
        }

        /// <summary>
        /// Forwards a change with the end of the session as timestamp, and without headers, since a session consists of
        /// several records.
        /// </summary>
        private void Send(Windowed<TKey> key, Maybe<TAggregate> newValue, Maybe<TAggregate> oldValue) =>
            _results!.Send(key, newValue, oldValue, key.Window.EndMs, []);
    }
}
