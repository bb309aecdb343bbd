using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Maps share partitions to and from the layout that all APIs of the share coordinator have: a group, its topics and
/// their partitions, with an error in each result. An API overrides a method if it has further fields there.
/// </summary>
/// <remarks><c>TData</c> is a partition of the request, and <c>TResult</c> one of the response.</remarks>
internal abstract class ShareStateMapping<TRequest, TTopicData, TData, TResponse, TTopicResult, TResult>
    : ShareStateApi<TRequest, TResponse>
    where TRequest : class, IApiMessage, IShareStateRequest<TTopicData>, new()
    where TTopicData : class, IShareStateTopic<TData>, new()
    where TData : class, IShareStatePartition, new()
    where TResponse : class, IApiMessage, IMessage<TResponse>, IShareStateResponse<TTopicResult>, new()
    where TTopicResult : class, IShareStateTopic<TResult>, new()
    where TResult : class, IShareStatePartitionResult, new()
{
    public sealed override ShareStateEntry[] EntriesOf(TRequest request)
    {
        if (request.GroupId.Length == 0 || request.Topics.Exists(static topic => topic.Partitions.Count == 0))
        {
            return [];
        }

        List<ShareStateEntry> entries = [];
        foreach (TTopicData topic in request.Topics)
        {
            foreach (TData data in topic.Partitions)
            {
                SharePartitionKey key = new(request.GroupId, topic.TopicId, data.Partition);
                entries.Add(new ShareStateEntry(key, ReadArguments(data)));
            }
        }

        return [.. entries];
    }

    public sealed override TResponse ResponseOf(IEnumerable<SharePartitionResult> results)
    {
        TResponse response = new();
        foreach (IGrouping<Uuid, SharePartitionResult> topic in results.GroupBy(static result => result.TopicId))
        {
            response.Results.Add(new TTopicResult { TopicId = topic.Key, Partitions = [.. topic.Select(Encode)] });
        }

        return response;
    }

    protected sealed override TRequest RequestOf(IReadOnlyList<ShareStateEntry> entries)
    {
        TRequest request = new() { GroupId = entries[0].Key.GroupId };
        foreach (IGrouping<Uuid, ShareStateEntry> topic in entries.GroupBy(static entry => entry.Key.TopicId))
        {
            request.Topics.Add(new TTopicData { TopicId = topic.Key, Partitions = [.. topic.Select(Encode)] });
        }

        return request;
    }

    protected sealed override IEnumerable<SharePartitionResult> ResultsOf(TResponse response)
    {
        foreach (TTopicResult topic in response.Results)
        {
            foreach (TResult received in topic.Partitions)
            {
                ShareStateResult outcome = received.ErrorCode == 0
                    ? ShareStateResult.Success
                    : new ShareStateResult((ErrorCode)received.ErrorCode, received.ErrorMessage);
                yield return new SharePartitionResult(topic.TopicId, received.Partition, ReadResult(received, outcome));
            }
        }
    }

    protected virtual TData WriteArguments(ShareStateUpdate arguments) => new();

    protected virtual ShareStateUpdate ReadArguments(TData data) => ShareStateUpdate.None;

    protected virtual TResult WriteResult(ShareStateResult result) => new();

    /// <param name="outcome">Success, or the error that was received.</param>
    protected virtual ShareStateResult ReadResult(TResult result, ShareStateResult outcome) => outcome;

    private TData Encode(ShareStateEntry entry)
    {
        TData data = WriteArguments(entry.Arguments);
        data.Partition = entry.Key.Partition;
        return data;
    }

    private TResult Encode(SharePartitionResult result)
    {
        TResult encoded = WriteResult(result.Result);
        encoded.Partition = result.Partition;
        encoded.ErrorCode = (short)result.Result.Error;
        encoded.ErrorMessage = result.Result.Message;
        return encoded;
    }
}
