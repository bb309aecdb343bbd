namespace Barnabas.Streams;

/// <summary>Runs a processor and serves as its context.</summary>
internal sealed class ProcessorNode<TKeyIn, TValueIn, TKeyOut, TValueOut>(
    string name,
    TaskContext task,
    Processor<TKeyIn, TValueIn, TKeyOut, TValueOut> processor,
    IReadOnlyCollection<string> storeNames,
    ErrorHandlers errors)
    : ForwardingNode<TKeyOut, TValueOut>(name, task), IRecordInput<TKeyIn, TValueIn>,
    IProcessorContext<TKeyOut, TValueOut>, IOperatorContext
{
    private TaskStores? _stores;

    TaskContext IOperatorContext.Task => Task;

    public TaskId TaskId => Task.Id;

    public RecordContext Current => Task.Current;

    public long CurrentStreamTimeMs => Task.StreamTimeMs;

    public long CurrentSystemTimeMs => Task.WallClockMs;

    public override void Initialize(TaskStores stores)
    {
        _stores = stores;
        processor.Initialize(this);
    }

    public void Process(in Record<TKeyIn, TValueIn> record)
    {
        try
        {
            processor.Process(record);
        }
        catch (Exception failure) when (errors.Skips(ErrorStage.Processing, Name, Task.Source, failure))
        {
            Task.Drop(DropReason.Failed);
        }
    }

    public void Resume(Action work)
    {
        try
        {
            work();
        }
        catch (Exception failure) when (errors.Skips(ErrorStage.Processing, Name, Task.Source, failure))
        {
            Task.Drop(DropReason.Failed);
        }
    }

    public override void Close() => processor.Close();

    public TStore GetStateStore<TStore>(string name)
        where TStore : class, IStateStore
    {
        IStateStore store = _stores!.Find(name, storeNames) ?? throw new StreamsException(
            $"Processor {Name} is not connected to a store {name}. Pass the name of the store when adding the "
            + "processor, or call ConnectProcessorAndStateStores.");
        return store as TStore ?? throw new StreamsException(
            $"Store {name} is a {store.GetType()}, not a {typeof(TStore)}.");
    }

    public IDisposable Schedule(TimeSpan interval, PunctuationType type, Action<long> action)
    {
        Punctuation punctuation = CreatePunctuation(
            type == PunctuationType.StreamTime ? 0 : Task.WallClockMs + (long)interval.TotalMilliseconds,
            interval, action);
        Task.Punctuations.Add(type, punctuation);
        return punctuation;
    }

    public IDisposable Schedule(DateTimeOffset start, TimeSpan interval, PunctuationType type, Action<long> action)
    {
        Punctuation punctuation = CreatePunctuation(start.ToUnixTimeMilliseconds(), interval, action);
        long now = type == PunctuationType.StreamTime ? Task.StreamTimeMs : Task.WallClockMs;
        if (punctuation.DueMs < now)
        {
            punctuation.Advance(now);
        }

        Task.Punctuations.Add(type, punctuation);
        return punctuation;
    }

    public void RequestCommit() => Task.CommitRequested = true;

    private Punctuation CreatePunctuation(long dueMs, TimeSpan interval, Action<long> action)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(interval, TimeSpan.FromMilliseconds(1));
        return new Punctuation(dueMs, (long)interval.TotalMilliseconds, nowMs =>
        {
            Task.Current = new RecordContext(null, -1, -1, nowMs, []);
            try
            {
                action(nowMs);
            }
            catch (Exception failure) when (errors.Skips(ErrorStage.Processing, Name, null, failure))
            {
                // The punctuation stays scheduled.
            }
        });
    }
}
