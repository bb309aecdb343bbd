using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

/// <summary>Processors of global stores that fail leave nothing open.</summary>
public sealed class GlobalTablesTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("streams-global-tables");
    private readonly StreamsOptions _options;

    public GlobalTablesTests() => _options = new StreamsOptions
    {
        ApplicationId = "application",
        BootstrapServers = ClosedPort.Address,
        StoreEngine = new RocksDbEngine(),
        StateDirectory = _root.FullName,
    };

    [Fact]
    public void Stores_are_closed_if_creating_a_processor_fails()
    {
        using TaskFolders folders = new(_options);
        Assert.Throws<NotSupportedException>(() => new GlobalTables(
            TopologyWith(static () => throw new NotSupportedException()), _options, folders));
        AssertClosed(folders);
    }

    [Fact]
    public async Task Stores_are_closed_if_closing_a_processor_fails()
    {
        using TaskFolders folders = new(_options);
        GlobalTables tables = new(TopologyWith(static () => new Stubborn()), _options, folders);
        await Assert.ThrowsAsync<NotSupportedException>(async () => await tables.DisposeAsync());
        AssertClosed(folders);
    }

    public void Dispose() => _root.Delete(true);

    private static Topology TopologyWith(Func<Processor<string, string, string, string>> supplier) =>
        new Topology().AddGlobalStore(
            Stores.KeyValue<string, string>("store"), "source", "topic", null, "processor", supplier);

    /// <summary>A database that is open cannot be opened.</summary>
    private static void AssertClosed(TaskFolders folders)
    {
        Assert.True(folders.TryOpen(TaskId.Global, out TaskStorage? storage));
        folders.Close(TaskId.Global, storage);
    }

    private sealed class Stubborn : Processor<string, string, string, string>
    {
        public override void Process(in Record<string, string> record)
        {
        }

        public override void Close() => throw new NotSupportedException();
    }
}
