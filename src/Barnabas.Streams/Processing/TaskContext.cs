using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// The state shared by the nodes and stores of a task: the current record, the times, and the output.
/// </summary>
internal sealed class TaskContext(TaskId id, OutputReceiver output, CacheBudget cacheBudget)
{
    private readonly Dictionary<DropReason, long> _dropped = [];
    private readonly Dictionary<string, JoinClock> _joinClocks = new(StringComparer.Ordinal);
    private RecordContext _entered = new(null, -1, -1, Unknown, []);

    /// <summary>Stream time before the first record, and the value of an unknown timestamp.</summary>
    public const long Unknown = -1;

    public TaskId Id => id;

    /// <summary>The name of the application in traces; null if it has none, as in tests.</summary>
    public string? ApplicationId { get; init; }

    /// <summary>
    /// Whether output records name the input record that led to them, in case that the cluster rejects them.
    /// </summary>
    public bool KeepsSources { get; init; }

    public CacheBudget CacheBudget => cacheBudget;

    /// <summary>
    /// The context of the current record. While a record is forwarded, its timestamp and headers are those of the
    /// forwarded record.
    /// </summary>
    public RecordContext Current
    {
        get => _entered with { TimestampMs = TimestampMs, Headers = Headers };
        set
        {
            _entered = value;
            Forwards(value.TimestampMs, value.Headers);
        }
    }

    /// <summary>The timestamp of <see cref="Current"/>.</summary>
    public long TimestampMs { get; private set; } = Unknown;

    /// <summary>The headers of <see cref="Current"/>.</summary>
    public IReadOnlyList<RecordHeader> Headers { get; private set; } = [];

    /// <summary>Knows the input record that is being processed; null in a punctuation or a flush.</summary>
    public IInputRecord? Input { get; set; }

    /// <summary>The input record as consumed; null in a punctuation or a flush.</summary>
    public ConsumeResult? Source => Input?.Processed;

    /// <summary>The error that ends the task; null for none.</summary>
    public ErrorContext? Fatal { get; set; }

    /// <summary>
    /// Stream time: the greatest timestamp of the task's records so far, in milliseconds since the Unix epoch.
    /// </summary>
    public long StreamTimeMs { get; set; } = Unknown;

    /// <summary>Wall-clock time as last set by the worker, in milliseconds since the Unix epoch.</summary>
    public long WallClockMs { get; set; }

    /// <summary>Minimum wall-clock time between two checks for closed windows, in milliseconds.</summary>
    public long EmitIntervalMs { get; init; } = 1000;

    /// <summary>
    /// The time up to which the final results of windows were forwarded, by store. Committed with the offsets.
    /// </summary>
    public Dictionary<string, long> ClosedWindows { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// Number of dropped records, for example without a key where one is required, or too late for their window.
    /// </summary>
    public long DroppedRecords { get; private set; }

    /// <summary>Called for each dropped record; null for nothing.</summary>
    public Action<DroppedRecord>? Dropped { get; init; }

    /// <summary>Whether a processor has requested a commit.</summary>
    public bool CommitRequested { get; set; }

    public Punctuations Punctuations { get; } = new();

    /// <summary>The asynchronous operators, parents before their children.</summary>
    public List<IAsyncCalls> Calls { get; } = [];

    /// <summary>Called when the task is closed, after its processors.</summary>
    public List<Action> Closing { get; } = [];

    /// <summary>The stream time shared by both sides of a stream-stream join.</summary>
    public JoinClock ClockOf(string joinName)
    {
        if (!_joinClocks.TryGetValue(joinName, out JoinClock? clock))
        {
            clock = new JoinClock();
            _joinClocks.Add(joinName, clock);
        }

        return clock;
    }

    /// <summary>Call before a record is passed to a node: changes only what depends on the record.</summary>
    public void Forwards(long timestampMs, IReadOnlyList<RecordHeader> headers)
    {
        TimestampMs = timestampMs;
        Headers = headers;
    }

    /// <summary>Counts and reports a dropped record.</summary>
    /// <param name="reason">The reason.</param>
    /// <param name="record">The record; null for the current one.</param>
    public void Drop(DropReason reason, in RecordContext? record = null)
    {
        DroppedRecords++;
        _dropped[reason] = _dropped.GetValueOrDefault(reason) + 1;
        Dropped?.Invoke(new DroppedRecord(reason, id, record ?? Current));
    }

    /// <summary>The numbers of records dropped since the last call, by reason.</summary>
    public KeyValuePair<DropReason, long>[] TakeDropped()
    {
        if (_dropped.Count == 0)
        {
            return [];
        }

        KeyValuePair<DropReason, long>[] taken = [.. _dropped];
        _dropped.Clear();
        return taken;
    }

    public void Send(in OutputRecord record) => output(in record);

    /// <summary>Writes to a changelog, to the partition of this task.</summary>
    public void Log(
        string topic,
        byte[] key,
        ReadOnlyMemory<byte>? value,
        long timestampMs,
        IReadOnlyList<RecordHeader>? headers = null) =>
        output(new OutputRecord(topic, key, value, timestampMs) { Partition = id.Partition, Headers = headers ?? [] });
}
