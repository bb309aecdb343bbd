namespace Barnabas.Streams;

/// <summary>Runs a processor that cannot change keys, and serves as its context.</summary>
internal sealed class FixedKeyOperator<TKey, TValue, TValueOut>(FixedKeyProcessor<TKey, TValue, TValueOut> processor)
    : Operator<TKey, TValue, TKey, TValueOut>, IFixedKeyProcessorContext<TKey, TValueOut>
{
    public TaskId TaskId => Context.TaskId;

    public RecordContext Current => Context.Current;

    public long CurrentStreamTimeMs => Context.CurrentStreamTimeMs;

    public long CurrentSystemTimeMs => Context.CurrentSystemTimeMs;

    public override void Initialize(IProcessorContext<TKey, TValueOut> context)
    {
        base.Initialize(context);
        processor.Initialize(this);
    }

    public override void Process(in Record<TKey, TValue> record) =>
        processor.Process(new FixedKeyRecord<TKey, TValue>(record));

    public override void Close() => processor.Close();

    public void Forward(in FixedKeyRecord<TKey, TValueOut> record) => Forward(record.Record);

    public TStore GetStateStore<TStore>(string name)
        where TStore : class, IStateStore => Context.GetStateStore<TStore>(name);

    public IDisposable Schedule(TimeSpan interval, PunctuationType type, Action<long> action) =>
        Context.Schedule(interval, type, action);

    public IDisposable Schedule(DateTimeOffset start, TimeSpan interval, PunctuationType type, Action<long> action) =>
        Context.Schedule(start, interval, type, action);

    public void RequestCommit() => Context.RequestCommit();
}
