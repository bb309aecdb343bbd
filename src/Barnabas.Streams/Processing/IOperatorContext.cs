namespace Barnabas.Streams;

/// <summary>Context for the processors of the DSL, independent of the types they forward.</summary>
internal interface IOperatorContext : IProcessingContext
{
    TaskContext Task { get; }

    /// <summary>Whether forwarded records go anywhere. False for a table that is only looked up.</summary>
    bool HasChildren { get; }

    /// <summary>Continues to process an earlier record. Errors are handled as if it had just arrived.</summary>
    void Resume(Action work);
}
