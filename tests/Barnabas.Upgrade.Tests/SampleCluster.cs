using System.Collections.Concurrent;
using System.Formats.Tar;
using System.IO.Compression;
using System.Reflection;

using Barnabas.Broker;
using Barnabas.Client;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Platform;

namespace Barnabas.Upgrade.Tests;

/// <summary>
/// Today's nodes on a copy of a sample. Their clock continues where the sample was made, so that nothing has expired.
/// </summary>
internal sealed class SampleCluster : IAsyncDisposable
{
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("barnabas-sample").FullName;
    private readonly List<(BrokerNode Node, PlatformSeams Platform)> _running = [];
    private readonly ConcurrentQueue<string> _problems = new();
    private readonly string _ending;
    private readonly string _bootId;
    private readonly LoopbackEnsemble? _zooKeeper;

    /// <param name="release">The name of the archive.</param>
    /// <param name="ending">How the release ended: <c>stopped</c> or <c>killed</c>.</param>
    /// <param name="isRebooted">The machine was restarted since.</param>
    public SampleCluster(string release, string ending, bool isRebooted)
    {
        string path = Path.Combine(AppContext.BaseDirectory, "Samples", $"{release}.tar.gz");
        using GZipStream archive = new(File.OpenRead(path), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, _folder, overwriteFiles: false);
        Sample = Sample.Read(Path.Combine(_folder, "expected.json"));
        _ending = ending;
        _zooKeeper = Sample.Znodes is { } znodes ? SampleZnode.Serve(znodes[ending]) : null;
        _bootId = isRebooted ? Guid.NewGuid().ToString() : Sample.BootId;
        Time = new ShiftedTime(DateTimeOffset.FromUnixTimeMilliseconds(Sample.MadeMs) - DateTimeOffset.UtcNow);
    }

    public Sample Sample { get; }

    public TimeProvider Time { get; }

    public string StateDirectory => Path.Combine(_folder, "state");

    /// <summary>Exceptions of the nodes, and what they have reported as offline, damaged or refused.</summary>
    public IReadOnlyCollection<string> Problems => _problems;

    public string Servers => string.Join(
        ',', Sample.Nodes.Select(static node => node["listeners"].Split(',')[0]["PLAINTEXT://".Length..]));

    public ClientOptions Client => new() { BootstrapServers = Servers };

    public IEnumerable<string> DataDirectories => Sample.Nodes.Select(DirectoryOf);

    public Task StartAsync() => Task.WhenAll(Sample.Nodes.Select(Start).ToList()).WaitAsync(Timeout);

    public async Task StopAsync()
    {
        try
        {
            await Task.WhenAll(_running.ConvertAll(static running =>
            {
                TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
                running.Node.Close(closed.SetResult);
                return closed.Task;
            })).WaitAsync(Timeout);
        }
        finally
        {
            _running.ForEach(static running => running.Platform.Dispose());
            _running.Clear();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _zooKeeper?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static T Proxy<T>(Func<MethodInfo, object?[], object?> call)
    {
        T proxy = DispatchProxy.Create<T, Intercepted>();
        ((Intercepted)(object)proxy!).Call = call;
        return proxy;
    }

    private string DirectoryOf(Dictionary<string, string> node) => Path.Combine(_folder, _ending, node["node.id"]);

    private Task Start(Dictionary<string, string> settings)
    {
        string properties = string.Concat(settings.Select(static pair => $"{pair.Key}={pair.Value}\n"));
        properties += _zooKeeper is null ? "" : $"zookeeper.connect={_zooKeeper.Connect}\n";
        NodeConfigurationResult parsed = NodeConfiguration.Parse(PropertiesFile.Parse(
            // Clients that write timestamps of their own use the real clock.
            $"{properties}log.dirs={DirectoryOf(settings)}\nlog.message.timestamp.after.max.ms={long.MaxValue}\n"));
        Assert.Empty(parsed.Problems);
        TaskCompletionSource ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
        PlatformSeams platform = PlatformSeams.Create(new TransportOptions
        {
            Reactors = 1,
            OnFault = (mailbox, fault) => Fail($"{mailbox}: {fault}"),
        });
        IDisk disk = Proxy<IDisk>((method, arguments) => method.Name == $"get_{nameof(IDisk.BootId)}"
            ? _bootId
            : method.Invoke(platform.Seams.Disk, BindingFlags.DoNotWrapExceptions, null, arguments, null));
        BrokerNode node = new(
            parsed.Configuration!,
            platform.Seams with { Disk = disk, Time = Time },
            NativeCodecs.Create(),
            Proxy<IBrokerEvents>(OnEvent));
        _running.Add((node, platform));
        node.Open(() => ready.TrySetResult(), Fail);
        return ready.Task;

        void Fail(string reason)
        {
            _problems.Enqueue(reason);
            ready.TrySetException(new InvalidOperationException(reason));
        }
    }

    private object? OnEvent(MethodInfo method, object?[] arguments)
    {
        if (method.Name is nameof(IBrokerEvents.PartitionOffline)
            or nameof(IBrokerEvents.DirectoryOffline)
            or nameof(IBrokerEvents.RecordsDamaged)
            or nameof(IBrokerEvents.LogCutOff)
            or nameof(IBrokerEvents.LogUncleanable)
            or nameof(IBrokerEvents.CheckpointRebuilt)
            or nameof(IBrokerEvents.ConfigRefused)
            or nameof(IBrokerEvents.CommandFaulted)
            or nameof(IBrokerEvents.CoordinatorFaulted))
        {
            _problems.Enqueue($"{method.Name}: {string.Join(", ", arguments)}");
        }

        return method.ReturnType == typeof(bool) ? false : null;
    }

    /// <summary>Passes all calls of an interface to one function.</summary>
#pragma warning disable CA1852 // The proxy derives from it.
    internal class Intercepted : DispatchProxy
#pragma warning restore CA1852
    {
        public Func<MethodInfo, object?[], object?>? Call { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            Call!(targetMethod!, args ?? []);
    }

    private sealed class ShiftedTime(TimeSpan shift) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + shift;
    }
}
