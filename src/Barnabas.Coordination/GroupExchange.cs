using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// A frequent request about a group, with its response. The object is reused for the next request, so that handling one
/// does not allocate.
/// </summary>
/// <remarks>
/// The owner reads a request into it and passes it to <see cref="GroupCoordinator.Submit"/>. Then it belongs to the
/// coordinator until that replies. After that the owner writes the response, and may reuse the object.
/// </remarks>
public abstract class GroupExchange
{
    private readonly Call _call;
    private IReplyTo<ErrorCode>? _replyTo;

    private protected GroupExchange()
    {
        _call = new Call(this);
    }

    /// <summary>See <see cref="RequestContext.CommitDeadline"/>.</summary>
    public MonotonicTime? CommitDeadline { get; init; }

    internal MemberClaim Claim { get; } = new();

    private protected short ApiVersion { get; private set; }

    private protected ICoordinatorTopics Topics { get; private set; } = null!;

    /// <summary>
    /// Reads a request whose body begins at <paramref name="bodyStart"/>. The frame can be reused afterwards. Returns
    /// false if the body is malformed.
    /// </summary>
    public bool TryRead(ReadOnlySpan<byte> frame, int bodyStart, short version)
    {
        ApiVersion = version;
        return TryRead(frame, bodyStart);
    }

    /// <summary>Writes the response in the version of the request.</summary>
    /// <param name="error">The error that the coordinator has replied.</param>
    public abstract void WriteReply(ReplyBuffer buffer, ErrorCode error);

    /// <summary>Passes on the error codes that <see cref="WriteReply"/> writes.</summary>
    public virtual void ForEachErrorCode(ErrorCode error, Action<ErrorCode> action) => action(error);

    /// <summary>Releases the memory of an unusually large request.</summary>
    public virtual void Trim() => Claim.Trim();

    internal CoordinatorCall<GroupShard> Begin(
        int partition, ICoordinatorTopics topics, IReplyTo<ErrorCode> replyTo)
    {
        Invariant.That(_replyTo is null);
        _replyTo = replyTo;
        Topics = topics;
        _call.MoveTo(partition);
        return _call;
    }

    private protected abstract bool TryRead(ReadOnlySpan<byte> frame, int bodyStart);

    private protected abstract ErrorCode Check();

    private protected abstract CoordinatorResult Execute(
        GroupShard shard, ICoordinatorCompletion completion, CoordinatorTime now);

    /// <summary>True if the response depends on no record that may still be lost.</summary>
    private protected virtual bool IsSettled => false;

    /// <summary>The error of the response when the written records are committed or have failed.</summary>
    private protected abstract ErrorCode Conclude(ErrorCode fate);

    /// <summary>The error of the response if no shard could execute the request.</summary>
    private protected abstract ErrorCode Refuse(ErrorCode error);

    /// <summary>Replies to the owner, to which this object belongs then.</summary>
    private protected void Respond(ErrorCode error)
    {
        IReplyTo<ErrorCode>? replyTo = _replyTo;
        Invariant.That(replyTo is not null);
        _replyTo = null;
        replyTo.Reply(error);
    }

    private sealed class Call(GroupExchange exchange)
        : CoordinatorCall<GroupShard>(partition: 0), ICoordinatorCompletion
    {
        public MonotonicTime? CommitDeadline => exchange.CommitDeadline;

        public void MoveTo(int partition) => Partition = partition;

        public override ErrorCode Check() => exchange.Check();

        public override CoordinatorResult Execute(GroupShard shard, CoordinatorTime now, long committed) =>
            exchange.Execute(shard, this, now);

        public override void Refuse(ErrorCode error) => exchange.Respond(exchange.Refuse(error));

        public bool HoldsAt(long committed) => exchange.IsSettled;

        public void Complete(ErrorCode error, CoordinatorTime now) => exchange.Respond(exchange.Conclude(error));
    }
}
