using Aspire.Hosting.ApplicationModel;
using Barnabas.Client.Testing;

namespace Barnabas.Aspire;

/// <summary>A Kafka cluster inside the app host. Its connection string is the list of bootstrap servers.</summary>
public sealed class BarnabasResource : Resource, IResourceWithConnectionString, IResourceWithWaitSupport
{
    private readonly TaskCompletionSource<EmbeddedCluster> _started =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="published">The address of the real cluster if the application is being published.</param>
    internal BarnabasResource(string name, ParameterResource? published)
        : base(name) => ConnectionStringExpression = published is null
            ? ReferenceExpression.Create($"{new Servers(this)}")
            : ReferenceExpression.Create($"{published}");

    public ReferenceExpression ConnectionStringExpression { get; }

    /// <summary>Waits until the cluster runs. A test can then create topics, or kill and pause nodes.</summary>
    public Task<EmbeddedCluster> GetClusterAsync(CancellationToken cancellation = default) =>
        _started.Task.WaitAsync(cancellation);

    internal void OnStarted(EmbeddedCluster cluster) => _started.TrySetResult(cluster);

    internal void OnFailed(Exception error) => _started.TrySetException(error);

    private sealed class Servers(BarnabasResource resource) : IValueProvider, IManifestExpressionProvider
    {
        public string ValueExpression => $"{{{resource.Name}.connectionString}}";

        public async ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) =>
            (await resource.GetClusterAsync(cancellationToken).ConfigureAwait(false)).BootstrapServers;
    }
}
