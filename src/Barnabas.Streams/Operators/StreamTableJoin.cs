namespace Barnabas.Streams;

/// <summary>
/// Joins each record of a stream with the current row of a table. With a versioned table, uses the version that was
/// valid at the record's timestamp.
/// </summary>
/// <param name="keySelector">Returns the key of the row; may be missing.</param>
/// <param name="isLeft">Whether records without a matching row are joined with null instead of dropped.</param>
/// <param name="bufferName">
/// The store with the records that wait for their grace period; null to join each record at once.
/// </param>
internal sealed class StreamTableJoin<TKey, TValue, TRowKey, TRow, TResult>(
    ITableView<TRowKey, TRow> table,
    Func<Maybe<TKey>, TValue, Maybe<TRowKey>> keySelector,
    Func<Maybe<TKey>, TValue, Maybe<TRow>, TResult> joiner,
    bool isLeft,
    string? bufferName = null)
    : Operator<TKey, TValue, TKey, TResult>
{
    private JoinBuffer<TKey, TValue>? _buffer;

    public override void Initialize(IProcessorContext<TKey, TResult> context)
    {
        base.Initialize(context);
        table.Initialize(Operating);
        _buffer = bufferName is null ? null : context.GetStateStore<JoinBuffer<TKey, TValue>>(bufferName);
    }

    public override void Process(in Record<TKey, TValue> record)
    {
        if (!record.HasValue)
        {
            Drop(DropReason.NoValue);
            return;
        }

        Maybe<TRowKey> key = keySelector(record.MaybeKey, record.Value);
        if (!key.HasValue && !isLeft)
        {
            Drop(DropReason.NoKey);
            return;
        }

        if (_buffer is null || !key.HasValue || !_buffer.TryAdd(record))
        {
            Join(record, key);
            return;
        }

        JoinWaiting(_buffer, Operating.Task);
    }

    /// <summary>Joins the records whose grace period has ended.</summary>
    private void JoinWaiting(JoinBuffer<TKey, TValue> buffer, TaskContext task)
    {
        RecordContext current = task.Current;
        IInputRecord? input = task.Input;

        // An error is not the fault of the record that has just arrived.
        task.Input = null;
        try
        {
            while (buffer.TryTake(out Record<TKey, TValue> waited, out RecordContext context))
            {
                task.Current = context;
                Join(waited, keySelector(waited.MaybeKey, waited.Value));
            }
        }
        finally
        {
            task.Current = current;
            task.Input = input;
        }
    }

    private void Join(in Record<TKey, TValue> record, Maybe<TRowKey> key)
    {
        Maybe<TRow> row = key.HasValue ? Stamped.ValueOf(table.Get(key.Value, record.TimestampMs)) : default;
        if (row.HasValue || isLeft)
        {
            Forward(record.WithValue(joiner(record.MaybeKey, record.Value, row)));
        }
    }
}
