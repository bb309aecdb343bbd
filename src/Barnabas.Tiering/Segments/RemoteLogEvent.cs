using Barnabas.Kernel;

namespace Barnabas.Tiering;

/// <summary>A record of <c>__remote_log_metadata</c>: a segment has entered a state.</summary>
/// <param name="Segment">Unless its copy has started, only id, state, time and custom metadata are stored.</param>
public readonly record struct RemoteLogEvent(string Topic, TopicIdPartition Partition, RemoteSegment Segment);
