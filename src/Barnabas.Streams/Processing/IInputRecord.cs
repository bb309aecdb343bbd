using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Knows the input record that a task is processing.</summary>
internal interface IInputRecord
{
    /// <summary>The record as consumed.</summary>
    ConsumeResult Processed { get; }
}
