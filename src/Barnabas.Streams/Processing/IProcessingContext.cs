namespace Barnabas.Streams;

/// <summary>
/// Gives a processor or transformer access to its task. Must be used only within calls to the processor.
/// </summary>
public interface IProcessingContext
{
    /// <summary>The id of the task.</summary>
    TaskId TaskId { get; }

    /// <summary>Topic, partition, offset, timestamp and headers of the current input record.</summary>
    RecordContext Current { get; }

    /// <summary>
    /// The stream time: the greatest timestamp of the task's records so far, in milliseconds since the Unix epoch; -1
    /// before the first record.
    /// </summary>
    long CurrentStreamTimeMs { get; }

    /// <summary>
    /// The wall-clock time in milliseconds since the Unix epoch. In <see cref="TopologyTestDriver"/>, the driver's
    /// clock.
    /// </summary>
    long CurrentSystemTimeMs { get; }

    /// <summary>
    /// Gets a store that is connected to this processor, or a global store, which is read-only. The type is one of the
    /// store interfaces, such as <see cref="IKeyValueStore{TKey, TValue}"/>.
    /// </summary>
    /// <exception cref="StreamsException">
    /// There is no store with this name and type, or it is not connected to this processor.
    /// </exception>
    TStore GetStateStore<TStore>(string name)
        where TStore : class, IStateStore;

    /// <summary>
    /// Schedules a punctuation: calls <paramref name="action"/> at a fixed interval, with the current stream time or
    /// wall-clock time in milliseconds since the Unix epoch. The first call is at the first record for stream time, and
    /// after one interval for wall-clock time. Disposing the result cancels the punctuation.
    /// </summary>
    /// <param name="interval">At least one millisecond.</param>
    IDisposable Schedule(TimeSpan interval, PunctuationType type, Action<long> action);

    /// <summary>
    /// Schedules a punctuation at fixed times: <paramref name="start"/> and whole intervals after it, for example each
    /// full hour. Those that are already over are skipped.
    /// </summary>
    /// <inheritdoc cref="Schedule(TimeSpan, PunctuationType, Action{long})"/>
    IDisposable Schedule(DateTimeOffset start, TimeSpan interval, PunctuationType type, Action<long> action);

    /// <summary>Only there to warn of an asynchronous lambda, which would silently be <c>async void</c>.</summary>
    [Obsolete("Punctuations are not awaited. Forward a record to an asynchronous operation such as ForEachAsync.")]
    IDisposable Schedule(TimeSpan interval, PunctuationType type, Func<long, Task> action) =>
        Schedule(interval, type, new Action<long>(now => action(now)));

    /// <inheritdoc cref="Schedule(TimeSpan, PunctuationType, Func{long, Task})"/>
    [Obsolete("Punctuations are not awaited. Forward a record to an asynchronous operation such as ForEachAsync.")]
    IDisposable Schedule(DateTimeOffset start, TimeSpan interval, PunctuationType type, Func<long, Task> action) =>
        Schedule(start, interval, type, new Action<long>(now => action(now)));

    /// <summary>Requests a commit as soon as possible instead of after the commit interval.</summary>
    void RequestCommit();
}
