using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

public sealed class TaskFactoryTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("streams-factory");

    [Fact]
    public void A_task_can_be_created_after_a_supplier_has_failed()
    {
        int calls = 0;
        Topology topology = new Topology()
            .AddSource<string, string>("source", "in")
            .AddProcessor("processor", () => calls++ == 0 ? throw new NotSupportedException() : new Idle(), "source")
            .AddStateStore(Stores.KeyValue<string, long>("store"), "processor");
        StreamsOptions options = Options with { StoreEngine = new RocksDbEngine(), StateDirectory = _root.FullName };
        using TaskFolders folders = new(options);
        TaskFactory factory = FactoryOf(topology, options, folders);
        TaskId id = new(0, 0);

        Assert.Throws<NotSupportedException>(() => factory.Create(id, static (in _) => { }, new CacheBudget(0)));

        (_, TaskStorage? storage) = factory.Create(id, static (in _) => { }, new CacheBudget(0))!.Value;
        factory.Close(id, storage);
    }

    [Fact]
    public void A_task_without_stores_on_disk_has_no_database()
    {
        Topology topology = new Topology()
            .AddSource<string, string>("source", "in")
            .AddProcessor("processor", static () => new Idle(), "source")
            .AddStateStore(Stores.KeyValue<string, long>("store") with { InMemory = true }, "processor");
        StreamsOptions options = Options with { StoreEngine = new RocksDbEngine(), StateDirectory = _root.FullName };
        using TaskFolders folders = new(options);
        TaskFactory factory = FactoryOf(topology, options, folders);

        (_, TaskStorage? storage) = factory.Create(new TaskId(0, 0), static (in _) => { }, new CacheBudget(0))!.Value;

        Assert.Null(storage);
    }

    [Fact]
    public void A_repartition_topic_is_always_read_from_its_beginning()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").GroupBy(static (_, value) => value).Count("counts");
        StreamsOptions options = Options with { AutoOffsetReset = AutoOffsetReset.Latest };
        using TaskFolders folders = new(options);
        TaskFactory factory = FactoryOf(builder.Build(), options, folders);

        Assert.Equal(AutoOffsetReset.Latest, factory.ResetOf("in"));
        Assert.Equal(AutoOffsetReset.Earliest, factory.ResetOf("application-counts-repartition"));
    }

    public void Dispose() => _root.Delete(true);

    private static StreamsOptions Options =>
        new() { ApplicationId = "application", BootstrapServers = ClosedPort.Address };

    private static TaskFactory FactoryOf(Topology topology, StreamsOptions options, TaskFolders folders) => new(
        topology, options, new SourceTopics(topology, options.ApplicationId),
        new GlobalTables(topology, options, folders), folders);

    private sealed class Idle : Processor<string, string, string, string>
    {
        public override void Process(in Record<string, string> record)
        {
        }
    }
}
