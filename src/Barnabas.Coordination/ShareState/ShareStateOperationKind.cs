namespace Barnabas.Coordination;

/// <summary>The five APIs of the share coordinator. See <see cref="IShareStatePersister"/>.</summary>
public enum ShareStateOperationKind
{
    Initialize,
    Read,
    Write,
    Delete,
    ReadSummary,
}
