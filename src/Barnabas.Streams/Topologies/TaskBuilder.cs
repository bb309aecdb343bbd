namespace Barnabas.Streams;

/// <summary>Creates the nodes and stores of tasks from a topology.</summary>
internal sealed class TaskBuilder(
    Topology topology,
    string applicationId,
    Func<ErrorContext, ErrorResponse>? errorHandler,
    Func<RecordContext, string?>? deadLetterTopicOf,
    DslStoreFormat storeFormat)
{
    public InternalTopicNames Topics { get; } = topology.NamesFor(applicationId);

    /// <summary>Creates and connects the nodes and stores of a task.</summary>
    /// <param name="open">Opens the content of a store by its name.</param>
    public TaskNodes Build(
        IEnumerable<NodeDefinition> definitions, TaskContext context, Func<string, IOrderedBytes> open)
    {
        TaskBuild build = new(
            context, new ErrorHandlers(context, errorHandler, deadLetterTopicOf), Topics, topology.Defaults, open);
        List<Node> nodes = [];
        Dictionary<string, Node> byName = new(StringComparer.Ordinal);
        Dictionary<string, StateStore> stores = new(StringComparer.Ordinal);
        List<StateStore> inOrder = [];
        foreach (NodeDefinition definition in definitions)
        {
            Node node = definition.Build(build);
            nodes.Add(node);
            byName.Add(node.Name, node);
            foreach (string parent in definition.Parents)
            {
                byName[parent].AddChild(node);
            }

            if (definition is ProcessorDefinition processor)
            {
                // The order of stores determines the order in which caches are flushed, and thereby that of the output.
                // It is the same as in Java.
                foreach (string name in HashOrder.Of(processor.Stores).Where(name => !stores.ContainsKey(name)))
                {
                    StateStore store = BuildStore(name, build);
                    stores.Add(name, store);
                    inOrder.Add(store);
                }
            }
        }

        return new TaskNodes(context, nodes, inOrder);
    }

    /// <summary>Creates read-only views of the global stores, for the nodes of a task.</summary>
    /// <param name="context">The context of the task.</param>
    /// <param name="open">Opens the content of a store by its name. It is changed concurrently.</param>
    public Dictionary<string, StateStore> BuildGlobalStores(TaskContext context, Func<string, IOrderedBytes> open)
    {
        TaskBuild build = new(
            context, new ErrorHandlers(context, errorHandler, deadLetterTopicOf), Topics, topology.Defaults,
            name => new ReadOnlyBytes(name, open(name)));
        return topology.GlobalStores.Keys.ToDictionary(
            static name => name, name => BuildStore(name, build), StringComparer.Ordinal);
    }

    private StateStore BuildStore(string name, TaskBuild build)
    {
        bool isGlobal = topology.GlobalStores.TryGetValue(name, out GlobalStore? global);
        StoreEntry? entry = isGlobal ? null : topology.Stores[name];
        StoreBuilder builder = global?.Builder ?? entry!.Builder;

        // The content of a global store is shared by all tasks, so it is always opened through the caller.
        bool inMemory = builder.InMemory && !isGlobal;
        TaskBuild place = inMemory ? build with { Open = static _ => new MemoryBytes() } : build;
        return builder.Build(place, new StoreOptions(name)
        {
            ChangelogTopic = global?.Topic ?? builder.SourceTopic ?? Topics.ChangelogOf(name),
            Logging = builder.Logging,
            ReadsSource = builder.SourceTopic is not null,
            Caching = builder.Caching && !isGlobal && !build.Task.CacheBudget.IsNone,
            KeepsHeaders = topology.KeepsHeaders(name, storeFormat),
        });
    }
}
