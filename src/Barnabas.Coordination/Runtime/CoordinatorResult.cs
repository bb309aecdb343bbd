namespace Barnabas.Coordination;

/// <summary>
/// The result of a step of a shard: records to append, and a completion to be called when they are committed or have
/// failed. Without records, the completion waits for everything written before, because the response may depend on it
/// (but see <see cref="ICoordinatorCompletion.HoldsAt"/>).
/// </summary>
internal readonly record struct CoordinatorResult
{
    private CoordinatorResult(
        IReadOnlyList<CoordinatorRecord> records,
        ICoordinatorCompletion? completion,
        bool isReplayed,
        bool isAtomic,
        CoordinatorTransaction? transaction = null)
    {
        Records = records;
        Completion = completion;
        IsReplayed = isReplayed;
        IsAtomic = isAtomic;
        Transaction = transaction;
    }

    /// <summary>Nothing to write or to wait for: the step has responded, or will do so later.</summary>
    public static CoordinatorResult Nothing => new([], null, isReplayed: false, isAtomic: true);

    public IReadOnlyList<CoordinatorRecord> Records { get; }

    public ICoordinatorCompletion? Completion { get; }

    /// <summary>
    /// True if the records are applied to the shard's state after they were appended. False if the step has changed the
    /// state itself, or will do so on completion.
    /// </summary>
    public bool IsReplayed { get; }

    /// <summary>True if all records must be in one batch.</summary>
    public bool IsAtomic { get; }

    /// <summary>The transaction to which the records belong, or which ends here; otherwise null.</summary>
    public CoordinatorTransaction? Transaction { get; }

    /// <summary>
    /// True if the records are appended even while too few replicas are in sync to commit them. Other steps do not wait
    /// for them.
    /// </summary>
    public bool IgnoresMinInSync { get; init; }

    /// <summary>True if the records change nothing, and only their commit shows that this node still leads.</summary>
    public bool IsProbe { get; init; }

    /// <summary>True if later steps wait for the records.</summary>
    public bool IsAwaited => !IgnoresMinInSync && !IsProbe;

    /// <summary>No records: the completion is called when everything written before is committed.</summary>
    public static CoordinatorResult After(ICoordinatorCompletion completion) =>
        new([], completion, isReplayed: false, isAtomic: true);

    /// <summary>Records that change the state: they are replayed after the append.</summary>
    public static CoordinatorResult Write(
        IReadOnlyList<CoordinatorRecord> records, ICoordinatorCompletion? completion) =>
        new(records, completion, isReplayed: true, isAtomic: true);

    /// <summary>Records without a response, such as expirations; they may be in several batches.</summary>
    public static CoordinatorResult Write(IReadOnlyList<CoordinatorRecord> records) =>
        new(records, null, isReplayed: true, isAtomic: false);

    /// <summary>Like <see cref="Write(IReadOnlyList{CoordinatorRecord})"/>, but with a response.</summary>
    public static CoordinatorResult WriteInParts(
        IReadOnlyList<CoordinatorRecord> records, ICoordinatorCompletion completion) =>
        new(records, completion, isReplayed: true, isAtomic: false);

    /// <summary>A record of a state that the step has already set, or will set on completion.</summary>
    public static CoordinatorResult Persist(CoordinatorRecord record, ICoordinatorCompletion? completion) =>
        Persist([record], completion);

    /// <summary>Records of a state that the step has already set, or will set on completion.</summary>
    public static CoordinatorResult Persist(
        IReadOnlyList<CoordinatorRecord> records, ICoordinatorCompletion? completion) =>
        new(records, completion, isReplayed: false, isAtomic: true);

    /// <summary>Records that become effective when their transaction is committed.</summary>
    public static CoordinatorResult Write(
        IReadOnlyList<CoordinatorRecord> records,
        CoordinatorTransaction transaction,
        ICoordinatorCompletion? completion) =>
        new(records, completion, isReplayed: true, isAtomic: true, transaction);

    /// <summary>A transaction marker; the shard is informed as if it had been loaded from the log.</summary>
    public static CoordinatorResult End(CoordinatorTransaction transaction, ICoordinatorCompletion completion) =>
        new([], completion, isReplayed: true, isAtomic: true, transaction);
}
