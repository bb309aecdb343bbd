namespace Barnabas.Client.Testing;

/// <summary>
/// A cluster that tests share: <c>IClassFixture&lt;KafkaFixture&gt;</c> or a collection fixture of xunit 2 and 3. It
/// has one node; a derived class can pass other options.
/// </summary>
public class KafkaFixture : IDisposable
{
    private int _topics;

    public KafkaFixture()
        : this(new EmbeddedClusterOptions { Nodes = 1 })
    {
    }

    // Blocks, because the interface for an asynchronous start would tie this package to one version of xunit.
    protected KafkaFixture(EmbeddedClusterOptions options) =>
        Cluster = EmbeddedCluster.StartAsync(options).GetAwaiter().GetResult();

    public EmbeddedCluster Cluster { get; }

    /// <inheritdoc cref="EmbeddedCluster.BootstrapServers"/>
    public string BootstrapServers => Cluster.BootstrapServers;

    /// <summary>Creates a topic that no other test uses, and returns its name. Thread-safe.</summary>
    public async Task<string> CreateTopicAsync(int partitions = 1, CancellationToken cancellation = default)
    {
        string name = $"test-topic-{Interlocked.Increment(ref _topics)}";
        await Cluster.CreateTopicAsync(name, partitions, cancellation).ConfigureAwait(false);
        return name;
    }

    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing)
    {
        if (disposing)
        {
            Cluster.Dispose();
        }
    }
}
