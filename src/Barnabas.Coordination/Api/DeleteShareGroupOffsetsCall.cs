using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

internal sealed class DeleteShareGroupOffsetsCall(
    int partition,
    DeleteShareGroupOffsetsRequest request,
    IShareStatePersister persister,
    IReplyTo<DeleteShareGroupOffsetsResponse> receiver)
    : ShareOffsetsCall<DeleteShareGroupOffsetsResponse>(partition, request.GroupId, persister, receiver)
{
    protected override GroupRefusal? Plan(
        ShareOffsets offsets,
        DeleteShareGroupOffsetsResponse response,
        List<CoordinatorRecord> records,
        out ShareStateChange? change) =>
        offsets.Delete(request, response, records, out change);

    protected override void AddFailures(DeleteShareGroupOffsetsResponse response, ShareStateChange change)
    {
        foreach (DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic topic in response.Responses)
        {
            if (change.Topics.GetValueOrDefault(topic.TopicId)?.Failure is { } failure)
            {
                (topic.ErrorCode, topic.ErrorMessage) = ((short)failure.Error, failure.Message);
            }
        }
    }

    protected override DeleteShareGroupOffsetsResponse Refusal(ErrorCode error, string? message) =>
        new() { ErrorCode = (short)error, ErrorMessage = message };
}
