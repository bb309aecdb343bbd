using Barnabas.Client;
using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

/// <summary>Processors that fail at their end leave no store open.</summary>
[Trait("Category", "Peer")]
public sealed class StubbornProcessorTests(TestCluster cluster) : IClassFixture<TestCluster>
{
    [PeerFact]
    public async Task Stores_are_closed_if_closing_a_processor_fails()
    {
        await cluster.CreateAsync(2, "stubborn");
        DirectoryInfo folder = Directory.CreateTempSubdirectory("streams-stubborn");
        try
        {
            StreamsOptions options = new("stubborn", cluster.Client)
            {
                StoreEngine = new RocksDbEngine(),
                StateDirectory = folder.FullName,
            };
            Topology topology = new Topology()
                .AddSource<string, string>("source", "stubborn")
                .AddProcessor("processor", static () => new Stubborn(), "source")
                .AddStateStore(Stores.KeyValue<string, long>("store"), "processor");
            StreamsApplication application = new(topology, options);
            while (application.Streams.State != StreamsState.Running)
            {
                Assert.False(application.Ended.IsCompleted, $"{application.Ended.Exception}");
                await Task.Delay(50);
            }

            await application.DisposeAsync();
            StreamsException error = await Assert.ThrowsAsync<StreamsException>(() => application.Ended);
            Assert.IsType<NotSupportedException>(error.InnerException);

            // A database that is open cannot be opened.
            using TaskFolders folders = new(options);
            foreach (TaskId task in (TaskId[])[new(0, 0), new(0, 1)])
            {
                Assert.True(folders.TryOpen(task, out TaskStorage? storage));
                folders.Close(task, storage);
            }
        }
        finally
        {
            folder.Delete(true);
        }
    }

    private sealed class Stubborn : Processor<string, string, string, string>
    {
        public override void Process(in Record<string, string> record)
        {
        }

        public override void Close() => throw new NotSupportedException();
    }
}
