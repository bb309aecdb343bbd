using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>The response to a heartbeat of a streams group, and what the broker must do before it sends it.</summary>
public sealed class StreamsHeartbeatResult
{
    public StreamsGroupHeartbeatResponse Response { get; init; } = new();

    /// <summary>
    /// The internal topics to create; they must not be changed. If there are any, the response has the status
    /// <see cref="StreamsStatusCode.MissingInternalTopics"/>.
    /// </summary>
    public IReadOnlyList<CreateTopicsRequest.CreatableTopic> MissingTopics { get; internal set; } = [];

    /// <summary>The heartbeat interval of the group. That in the response is shorter while the member waits.</summary>
    public int ConfiguredIntervalMs { get; internal set; }
}
