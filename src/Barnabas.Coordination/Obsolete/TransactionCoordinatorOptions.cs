namespace Barnabas.Coordination;

public sealed partial record TransactionCoordinatorOptions
{
    [Obsolete("Use CompletionTimeout.")]
    public TimeSpan CompletionPatience { get => CompletionTimeout; init => CompletionTimeout = value; }
}
