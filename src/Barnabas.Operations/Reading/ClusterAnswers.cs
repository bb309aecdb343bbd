using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>What the best informed broker has said about the cluster.</summary>
/// <param name="Source">Its own state.</param>
internal sealed record ClusterAnswers(
    DescribeClusterResponse Source,
    MetadataResponse Metadata,
    Answer<DescribeConfigsResponse> TopicConfigs,
    Answer<DescribeQuorumResponse> Quorum,
    Answer<ListPartitionReassignmentsResponse> Reassignments);
