using Barnabas.Coordination;
using Barnabas.Kernel;

using StateRequest = Barnabas.Protocol.InitializeShareGroupStateRequest;
using StateResponse = Barnabas.Protocol.InitializeShareGroupStateResponse;

namespace Barnabas.Broker;

/// <summary>InitializeShareGroupState (83). Sent by group coordinators.</summary>
internal sealed class InitializeShareGroupStateApi
    : ShareStateMapping<StateRequest, StateResponse, StateRequest.PartitionData, StateResponse.PartitionResult>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.Initialize;

    protected override StateRequest NewRequest(string groupId) => new() { GroupId = groupId };

    protected override void AddTopic(StateRequest request, Uuid id, List<StateRequest.PartitionData> partitions) =>
        request.Topics.Add(new() { TopicId = id, Partitions = partitions });

    protected override void AddTopic(StateResponse response, Uuid id, List<StateResponse.PartitionResult> partitions) =>
        response.Results.Add(new() { TopicId = id, Partitions = partitions });

    protected override IEnumerable<(string, Uuid, List<StateRequest.PartitionData>)> TopicsOf(StateRequest request) =>
        request.Topics.Select(topic => (request.GroupId, topic.TopicId, topic.Partitions));

    protected override IEnumerable<(Uuid, List<StateResponse.PartitionResult>)> TopicsOf(StateResponse response) =>
        response.Results.Select(static topic => (topic.TopicId, topic.Partitions));

    protected override StateRequest.PartitionData Write(int partition, ShareStateUpdate arguments) => new()
    {
        Partition = partition,
        StateEpoch = arguments.StateEpoch,
        StartOffset = arguments.StartOffset,
    };

    protected override StateResponse.PartitionResult Write(int partition, ShareStateResult result) => new()
    {
        Partition = partition,
        ErrorCode = (short)result.Error,
        ErrorMessage = result.Message,
    };

    protected override (int Partition, ShareStateUpdate Arguments) Read(StateRequest.PartitionData data) =>
        (data.Partition, ShareStateUpdate.None with { StateEpoch = data.StateEpoch, StartOffset = data.StartOffset });

    protected override (int Partition, ShareStateResult Result) Read(StateResponse.PartitionResult result) =>
        (result.Partition, ResultOf(result.ErrorCode, result.ErrorMessage));
}
