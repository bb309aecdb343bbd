using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// Maps share partitions to and from the layout that all APIs of the share coordinator have: a group, its topics and
/// their partitions. The generated messages have no common type, so each API supplies the access to its fields.
/// </summary>
/// <remarks><c>TData</c> is a partition of the request, and <c>TResult</c> one of the response.</remarks>
internal abstract class ShareStateMapping<TRequest, TResponse, TData, TResult> : ShareStateApi<TRequest, TResponse>
    where TRequest : class, IApiMessage, new()
    where TResponse : class, IApiMessage, IMessage<TResponse>, new()
{
    public sealed override ShareStateEntry[] EntriesOf(TRequest request)
    {
        List<ShareStateEntry> entries = [];
        foreach ((string groupId, Uuid topicId, List<TData> partitions) in TopicsOf(request))
        {
            if (groupId.Length == 0 || partitions.Count == 0)
            {
                return [];
            }

            foreach (TData data in partitions)
            {
                (int partition, ShareStateUpdate arguments) = Read(data);
                entries.Add(new ShareStateEntry(new SharePartitionKey(groupId, topicId, partition), arguments));
            }
        }

        return [.. entries];
    }

    public sealed override TResponse ResponseOf(IEnumerable<SharePartitionResult> results)
    {
        TResponse response = new();
        foreach (IGrouping<Uuid, SharePartitionResult> topic in results.GroupBy(static result => result.TopicId))
        {
            AddTopic(response, topic.Key, [.. topic.Select(result => Write(result.Partition, result.Result))]);
        }

        return response;
    }

    protected static ShareStateResult ResultOf(short error, string? message) =>
        error == 0 ? ShareStateResult.Success : new ShareStateResult((ErrorCode)error, message);

    protected sealed override TRequest RequestOf(IReadOnlyList<ShareStateEntry> entries)
    {
        TRequest request = NewRequest(entries[0].Key.GroupId);
        foreach (IGrouping<Uuid, ShareStateEntry> topic in entries.GroupBy(static entry => entry.Key.TopicId))
        {
            AddTopic(request, topic.Key, [.. topic.Select(entry => Write(entry.Key.Partition, entry.Arguments))]);
        }

        return request;
    }

    protected sealed override IEnumerable<SharePartitionResult> ResultsOf(TResponse response)
    {
        foreach ((Uuid topicId, List<TResult> partitions) in TopicsOf(response))
        {
            foreach (TResult received in partitions)
            {
                (int partition, ShareStateResult result) = Read(received);
                yield return new SharePartitionResult(topicId, partition, result);
            }
        }
    }

    protected abstract TRequest NewRequest(string groupId);

    protected abstract void AddTopic(TRequest request, Uuid id, List<TData> partitions);

    protected abstract void AddTopic(TResponse response, Uuid id, List<TResult> partitions);

    /// <summary>The group id, the id and the partitions of each topic.</summary>
    protected abstract IEnumerable<(string, Uuid, List<TData>)> TopicsOf(TRequest request);

    protected abstract IEnumerable<(Uuid, List<TResult>)> TopicsOf(TResponse response);

    protected abstract TData Write(int partition, ShareStateUpdate arguments);

    protected abstract TResult Write(int partition, ShareStateResult result);

    protected abstract (int Partition, ShareStateUpdate Arguments) Read(TData data);

    protected abstract (int Partition, ShareStateResult Result) Read(TResult result);
}
