using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// DeleteRecords (21): advances the start of partitions to an offset (KIP-107). The response is sent when the leader
/// has stored the new start and the followers know it. They store it with their next checkpoint. The next run of
/// retention deletes the files.
/// </summary>
internal sealed class DeleteRecordsHandler(
    ClusterView cluster, LocalTopics topics, LogDirectories directories, IMailbox blocking)
    : MessageHandler<DeleteRecordsRequest>
{
    public override ApiKey Api => ApiKey.DeleteRecords;

    protected override AccessRule<DeleteRecordsRequest> Requires => PartitionAccess.DeleteRecords;

    protected override void Handle(Request request, DeleteRecordsRequest message) =>
        // The new start offsets are written to the disk before the response.
        blocking.Post(new Deletion(this, request, message));

    private DeleteRecordsResponse BuildResponse(
        DeleteRecordsRequest message,
        List<(Partition Partition, DeleteRecordsResponse.DeleteRecordsPartitionResult Result)> deleted)
    {
        DeleteRecordsResponse response = new();
        HashSet<string> changed = new(StringComparer.Ordinal);
        // If a partition is listed twice, its last entry counts, as in Apache Kafka.
        Dictionary<TopicPartition, long> requested = [];
        foreach (DeleteRecordsRequest.DeleteRecordsTopic topic in message.Topics)
        {
            foreach (DeleteRecordsRequest.DeleteRecordsPartition partition in topic.Partitions)
            {
                requested[new TopicPartition(topic.Name, partition.PartitionIndex)] = partition.Offset;
            }
        }

        Dictionary<string, DeleteRecordsResponse.DeleteRecordsTopicResult> responses = new(StringComparer.Ordinal);
        foreach ((TopicPartition id, long offset) in requested)
        {
            if (!responses.TryGetValue(id.Topic, out DeleteRecordsResponse.DeleteRecordsTopicResult? result))
            {
                result = responses[id.Topic] = new() { Name = id.Topic };
                response.Topics.Add(result);
            }

            ErrorCode error = Delete(id, offset, changed, out Offset lowWatermark);
            DeleteRecordsResponse.DeleteRecordsPartitionResult reply = new()
            {
                PartitionIndex = id.Partition,
                ErrorCode = (short)error,
                LowWatermark = lowWatermark.Value,
            };
            result.Partitions.Add(reply);
            if (error == ErrorCode.None && topics.Find(id) is { } partition)
            {
                deleted.Add((partition, reply));
            }
        }

        foreach (LogDirectory directory in directories.All.Where(directory => changed.Contains(directory.Path)))
        {
            directory.CheckpointLogStartOffsets();
        }

        return response;
    }

    private ErrorCode Delete(TopicPartition id, long offset, HashSet<string> changed, out Offset lowWatermark)
    {
        lowWatermark = Offset.None;
        if (topics.Find(id) is not { } partition)
        {
            return cluster.ErrorOfAbsent(id);
        }

        if (InternalTopics.Contains(id.Topic))
        {
            return ErrorCode.InvalidTopicException;
        }

        ErrorCode error = partition.DeleteRecords(new Offset(offset), out lowWatermark);
        if (error == ErrorCode.None)
        {
            string log = partition.Log.Identity.Directory;
            changed.Add(log[..log.LastIndexOf('/')]);
        }

        return error;
    }

    private sealed class Deletion(DeleteRecordsHandler handler, Request request, DeleteRecordsRequest message)
        : WorkItem
    {
        public override void Run()
        {
            List<(Partition Partition, DeleteRecordsResponse.DeleteRecordsPartitionResult Result)> deleted = [];
            DeleteRecordsResponse response = handler.BuildResponse(message, deleted);
            TimeSpan timeout = TimeSpan.FromMilliseconds(Math.Max(0, message.TimeoutMs));
            request.Workspace.Reactor.Post(new DelayedDeleteRecords(request, response, deleted, timeout));
        }
    }
}
