using Barnabas.Storage;

namespace Barnabas.Replication;

/// <summary>The result of <see cref="IRemoteReads.Read"/>.</summary>
/// <param name="Aborted">For read-committed consumers; null if there are none. Must not be changed.</param>
public readonly record struct RemoteFetch(
    RemoteFetchState State, LogRead Read = default, List<AbortedTransaction>? Aborted = null);
