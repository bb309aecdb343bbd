namespace Barnabas.Configuration;

public sealed partial record TransactionSettings
{
    [Obsolete("Use CompletionTimeout.")]
    public TimeSpan CompletionPatience { get => CompletionTimeout; init => CompletionTimeout = value; }
}
