using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>What a coordinator needs to know about a request besides its body.</summary>
/// <param name="ApiVersion">The version of the request and of the response.</param>
/// <param name="ClientId">The client id of the request; empty if there is none.</param>
/// <param name="ClientHost">The client's address in the format of Kafka's group metadata: <c>/192.0.2.1</c>.</param>
public readonly record struct RequestContext(short ApiVersion, string ClientId, string ClientHost)
{
    /// <summary>
    /// When a write fails if it has not been replicated, if that is earlier than after
    /// <c>offsets.commit.timeout.ms</c>; null if it is not. For requests that are submitted in several parts.
    /// </summary>
    public MonotonicTime? CommitDeadline { get; init; }

    /// <summary>
    /// Whether the client may know of a topic; null if it may know of all. Regular expressions that are matched because
    /// of this request match only those. Called from any thread.
    /// </summary>
    public Func<string, bool>? SeesTopic { get; init; }
}
