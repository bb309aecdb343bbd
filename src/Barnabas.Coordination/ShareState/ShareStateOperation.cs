namespace Barnabas.Coordination;

/// <summary>An operation on the state of one share partition.</summary>
/// <param name="arguments">Each kind reads only those that its API has.</param>
public abstract class ShareStateOperation(
    ShareStateOperationKind kind, SharePartitionKey key, ShareStateUpdate arguments)
{
    public ShareStateOperationKind Kind { get; } = kind;

    public SharePartitionKey Key { get; } = key;

    public ShareStateUpdate Arguments { get; } = arguments;

    /// <summary>Called once for each time that it was executed, on the share coordinator's mailbox.</summary>
    public abstract void Complete(ShareStateResult result);
}
