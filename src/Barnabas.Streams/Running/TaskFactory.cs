using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>Creates tasks from the topology. Shared by all workers.</summary>
internal sealed class TaskFactory(
    Topology topology, StreamsOptions options, SourceTopics sources, GlobalTables global, TaskFolders folders)
{
    public TaskId IdOf(TopicPartition partition) => new(
        sources.SubtopologyOf(partition.Topic) ?? throw NoSource(partition.Topic), partition.Partition);

    /// <summary>
    /// Creates a task without input partitions. Returns null while another worker of this instance still has its stores
    /// open, and while they are converted to another format: each call then does a part of that.
    /// </summary>
    /// <param name="id">The task.</param>
    /// <param name="output">Receives the task's output records.</param>
    /// <param name="cache">The cache budget of the worker.</param>
    public (StreamTask Task, TaskStorage? Storage)? Create(TaskId id, OutputReceiver output, CacheBudget cache)
    {
        IReadOnlyList<NodeDefinition> definitions = sources.Subtopologies[id.Subtopology];
        TaskStorage? storage = null;
        if (StoresOf(definitions).Any() && !folders.TryOpen(id, out storage))
        {
            return null;
        }

        try
        {
            if (storage is not null && !StoresOf(definitions).All(
                name => storage.TryConvert(name, topology.KeepsHeaders(name, options.DslStoreFormat))))
            {
                folders.Close(id, storage);
                return null;
            }

            TaskBuilder builder = new(
                topology, options.ApplicationId, options.ErrorHandler, options.DeadLetters, options.DslStoreFormat);
            TaskContext context = new(id, output, cache)
            {
                ApplicationId = options.ApplicationId,
                KeepsSources = options.ObservesOutput,
                Dropped = options.RecordDropped,
            };
            TaskNodes nodes = builder.Build(
                definitions, context,
                name => storage is null
                    ? new MemoryBytes()
                    : storage.Open(name, topology.KeepsHeaders(name, options.DslStoreFormat)));
            return (new StreamTask(nodes, builder.BuildGlobalStores(context, global.Open)), storage);
        }
        catch
        {
            // Building calls the processor suppliers of the application.
            folders.Close(id, storage);
            throw;
        }
    }

    /// <summary>Sums of the changelog offsets of the stores on disk that no worker has open, by task.</summary>
    public Dictionary<TaskId, long> UnusedOffsetSums() => folders.UnusedOffsetSums();

    /// <summary>Closes the stores of a task. Uncommitted changes are discarded.</summary>
    public void Close(TaskId id, TaskStorage? storage) => folders.Close(id, storage);

    /// <summary>Adds an input partition to a task.</summary>
    public void AddPartition(StreamTask task, TopicPartition partition) => task.AddPartition(
        (sources.SourceOf(partition.Topic) ?? throw NoSource(partition.Topic)).Name, partition);

    /// <summary>
    /// Where to start reading a topic without a committed offset, or after it is out of range. This is always the
    /// beginning for a repartition topic, because the offsets of the records from which it was written can be committed
    /// already.
    /// </summary>
    public AutoOffsetReset ResetOf(string topic) => sources.IsRepartition(topic)
        ? AutoOffsetReset.Earliest
        : sources.SourceOf(topic)?.AutoOffsetReset ?? options.AutoOffsetReset;

    /// <summary>The stores of a task that are on disk if the application has a store engine.</summary>
    private IEnumerable<string> StoresOf(IEnumerable<NodeDefinition> definitions) => definitions
        .OfType<ProcessorDefinition>().SelectMany(static processor => processor.Stores).Distinct()
        .Where(store => !topology.Stores[store].Builder.InMemory);

    private static StreamsException NoSource(string topic) => new(
        $"The group assigned topic {topic}, which no source reads. All instances must run the same topology.");
}
