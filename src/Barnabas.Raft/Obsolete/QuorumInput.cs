namespace Barnabas.Raft;

public abstract partial record QuorumInput
{
    [Obsolete("Use ResponseReceived.")]
    public sealed record Answered(QuorumRequest Request, QuorumReply Reply) : ResponseReceived(Request, Reply);
}
