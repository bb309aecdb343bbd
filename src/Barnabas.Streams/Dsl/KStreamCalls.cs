namespace Barnabas.Streams;

/// <summary>
/// The asynchronous operations of a stream, for functions that call other services.
/// <para>
/// Each task runs up to <c>concurrency</c> calls of an operation at once, on the thread pool; those for equal keys run
/// one after the other. Results are forwarded in the order of their records. A commit waits for all calls, so no offset
/// is committed before its call has finished. After a failure calls are repeated, also with exactly-once. The functions
/// must not use stores. Their token is cancelled when the task is closed without a commit.
/// </para>
/// </summary>
public static class KStreamCalls
{
    /// <summary>Awaits <paramref name="action"/> for each record. This is a terminal operation.</summary>
    public static void ForEachAsync<TKey, TValue>(
        this KStream<TKey, TValue> stream,
        Func<TKey, TValue, CancellationToken, ValueTask> action,
        int concurrency = 1,
        string? name = null) => Peek(stream, action, concurrency, name, NodePrefix.StreamForEach);

    /// <summary>Awaits <paramref name="action"/> for each record, and then forwards the record unchanged.</summary>
    public static KStream<TKey, TValue> PeekAsync<TKey, TValue>(
        this KStream<TKey, TValue> stream,
        Func<TKey, TValue, CancellationToken, ValueTask> action,
        int concurrency = 1,
        string? name = null) => Peek(stream, action, concurrency, name, NodePrefix.StreamPeek);

    /// <summary>Forwards only the records that match <paramref name="predicate"/>.</summary>
    public static KStream<TKey, TValue> FilterAsync<TKey, TValue>(
        this KStream<TKey, TValue> stream,
        Func<TKey, TValue, CancellationToken, ValueTask<bool>> predicate,
        int concurrency = 1,
        string? name = null)
    {
        Check(stream, predicate, concurrency);
        return stream.Same(
            stream.Place.Graph.NameOr(name, NodePrefix.StreamFilter),
            () => new AsyncOperator<TKey, TValue, TKey, TValue>(
                async (record, token) =>
                    !record.MaybeValue.CanBePassed
                    || await predicate(record.Key, record.Value, token).ConfigureAwait(false)
                        ? context => context.Forward(record)
                        : static _ => { },
                concurrency));
    }

    /// <summary>Maps the value of each record. The key is read-only: it must not be modified.</summary>
    public static KStream<TKey, TValueOut> MapValuesAsync<TKey, TValue, TValueOut>(
        this KStream<TKey, TValue> stream,
        Func<TKey, TValue, CancellationToken, ValueTask<TValueOut>> mapper,
        int concurrency = 1,
        string? name = null)
    {
        Check(stream, mapper, concurrency);
        return MapValues<TKey, TValue, TValueOut>(
            stream,
            async (key, value, token) => [await mapper(key, value, token).ConfigureAwait(false)],
            concurrency,
            stream.Place.Graph.NameOr(name, NodePrefix.StreamMapValues));
    }

    /// <summary>Maps the value of each record to zero or more values, each forwarded with the record's key.</summary>
    public static KStream<TKey, TValueOut> FlatMapValuesAsync<TKey, TValue, TValueOut>(
        this KStream<TKey, TValue> stream,
        Func<TKey, TValue, CancellationToken, ValueTask<IEnumerable<TValueOut>>> mapper,
        int concurrency = 1,
        string? name = null)
    {
        Check(stream, mapper, concurrency);
        return MapValues(stream, mapper, concurrency, stream.Place.Graph.NameOr(name, NodePrefix.StreamFlatMapValues));
    }

    /// <summary>
    /// Maps each record to a new key and value. If the key does not change, use <c>MapValuesAsync</c>: it needs no
    /// repartitioning.
    /// </summary>
    public static KStream<TKeyOut, TValueOut> MapAsync<TKey, TValue, TKeyOut, TValueOut>(
        this KStream<TKey, TValue> stream,
        Func<TKey, TValue, CancellationToken, ValueTask<(TKeyOut Key, TValueOut Value)>> mapper,
        int concurrency = 1,
        string? name = null)
    {
        Check(stream, mapper, concurrency);
        return stream.Rekeyed(
            stream.Place.Graph.NameOr(name, NodePrefix.StreamMap),
            () => new AsyncOperator<TKey, TValue, TKeyOut, TValueOut>(
                async (record, token) =>
                {
                    if (!record.MaybeValue.CanBePassed)
                    {
                        return static context => ((IOperatorContext)context).Task.Drop(DropReason.NoValue);
                    }

                    (TKeyOut key, TValueOut value) =
                        await mapper(record.MaybeKey.AsArgument, record.Value, token).ConfigureAwait(false);
                    return context => context.Forward(record.WithKey(key).WithValue(value));
                },
                concurrency));
    }

    private static KStream<TKey, TValue> Peek<TKey, TValue>(
        KStream<TKey, TValue> stream,
        Func<TKey, TValue, CancellationToken, ValueTask> action,
        int concurrency,
        string? name,
        string prefix)
    {
        Check(stream, action, concurrency);
        return stream.Same(
            stream.Place.Graph.NameOr(name, prefix),
            () => new AsyncOperator<TKey, TValue, TKey, TValue>(
                async (record, token) =>
                {
                    if (record.MaybeValue.CanBePassed)
                    {
                        await action(record.Key, record.Value, token).ConfigureAwait(false);
                    }

                    return context => context.Forward(record);
                },
                concurrency));
    }

    private static KStream<TKey, TValueOut> MapValues<TKey, TValue, TValueOut>(
        KStream<TKey, TValue> stream,
        Func<TKey, TValue, CancellationToken, ValueTask<IEnumerable<TValueOut>>> mapper,
        int concurrency,
        string name) => stream.Revalued(
            name,
            () => new AsyncOperator<TKey, TValue, TKey, TValueOut>(
                async (record, token) =>
                {
                    if (!record.MaybeValue.CanBePassed)
                    {
                        return context => context.Forward(record.WithoutValue<TValueOut>());
                    }

                    List<TValueOut> values = [.. await mapper(record.Key, record.Value, token).ConfigureAwait(false)];
                    return context => values.ForEach(value => context.Forward(record.WithValue(value)));
                },
                concurrency));

    private static void Check(object stream, Delegate function, int concurrency)
    {
        ArgumentNullException.ThrowIfNull(stream);
        ArgumentNullException.ThrowIfNull(function);
        ArgumentOutOfRangeException.ThrowIfLessThan(concurrency, 1);
    }
}
