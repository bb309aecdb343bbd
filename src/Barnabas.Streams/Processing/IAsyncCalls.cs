using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>The records that have entered an asynchronous operator and have not been forwarded yet.</summary>
internal interface IAsyncCalls
{
    /// <summary>Completes when the result of the oldest record is there; null if there is no record.</summary>
    Task? Oldest { get; }

    /// <summary>The input record that has led to the oldest one; null if there is none. For any thread.</summary>
    ConsumeResult? OldestSource { get; }

    /// <summary>True if a further record would have to wait for its call.</summary>
    bool IsFull { get; }

    /// <summary>Forwards the results that are next in order, and starts the calls that waited.</summary>
    void ForwardResults();
}
