using Barnabas.Broker;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Security;
using Barnabas.ZooKeeper;

namespace Barnabas.Cli;

/// <summary>The session of a tool with ZooKeeper.</summary>
internal sealed class ZooKeeperLink : IDisposable
{
    /// <summary>The time for the first connection, unless every server refuses it earlier.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource<Exception> _fault = new();
    private readonly PlatformSeams _platform;
    private readonly IMailbox _mailbox;
    private ZooKeeperClient? _client;

    private ZooKeeperLink()
    {
        _platform = PlatformSeams.Create(
            new TransportOptions { Reactors = 1, OnFault = (_, fault) => _fault.TrySetResult(fault) });
        _mailbox = _platform.Seams.Network.Reactors[0];
    }

    /// <summary>Its callbacks run on another thread, one at a time.</summary>
    public IZooKeeper Calls { get; private set; } = null!;

    /// <param name="properties">A file with the security settings of a broker.</param>
    /// <exception cref="CommandFailure">The settings are wrong, or no server can be used.</exception>
    public static ZooKeeperLink Open(string connect, FileInfo? properties) => Open(connect, EntriesOf(properties));

    /// <inheritdoc cref="Open(string, FileInfo?)"/>
    public static ZooKeeperLink Open(string connect, Dictionary<string, string> properties) =>
        Open(connect, properties, protects: false, creates: false);

    /// <summary>
    /// For a tool that may run before the first broker. If it has an identity, it protects its znodes as
    /// <c>zookeeper.set.acl</c> does, like Kafka's tools.
    /// </summary>
    public static ZooKeeperLink OpenToWrite(string connect, FileInfo? properties, bool createsChroot) =>
        Open(connect, EntriesOf(properties), protects: true, createsChroot);

    /// <summary>Starts an operation on the thread of the callbacks, and waits for its result.</summary>
    public T Wait<T>(Action<Action<T>> start)
    {
        TaskCompletionSource<T> result = new();
        _mailbox.Post(new Starter(() => start(value => result.TrySetResult(value))));
        return Task.WaitAny(result.Task, _fault.Task) == 0
            ? result.Task.Result
            : throw new InvalidOperationException("The ZooKeeper client has failed.", _fault.Task.Result);
    }

    public void Dispose()
    {
        if (_client is { } client && !_fault.Task.IsCompleted)
        {
            Wait<bool>(done => client.Close(_mailbox, () => done(true)));
        }

        _platform.Dispose();
    }

    private static Dictionary<string, string> EntriesOf(FileInfo? properties) => properties is null
        ? []
        : InputFile.ReadProperties(properties).Entries
            .ToDictionary(static entry => entry.Key, static entry => entry.Value.Value.Trim());

    private static ZooKeeperLink Open(
        string connect, Dictionary<string, string> properties, bool protects, bool creates)
    {
        ZooKeeperLink link = new();
        try
        {
            link.Connect(link.OptionsOf(connect, properties, protects) with { CreatesChroot = creates });
            return link;
        }
        catch
        {
            link.Dispose();
            throw;
        }
    }

    private ZooKeeperOptions OptionsOf(string connect, Dictionary<string, string> properties, bool protects)
    {
        try
        {
            ZooKeeperSecurity security = new(JavaSettings.OfProcess(properties), _platform.Seams)
            {
                Tls = ZooKeeperTls.Open(properties, _platform.Seams),
                FileKeys = properties.Keys.Where(key => properties[key].Length > 0),
                HasCertificate = properties.ContainsKey("zookeeper.ssl.keystore.location"),
                SetsAcl = "true".Equals(
                    properties.GetValueOrDefault("zookeeper.set.acl"), StringComparison.OrdinalIgnoreCase),
            };
            ZooKeeperOptions options = security.Apply(new ZooKeeperOptions(ZooKeeperAddress.Parse(connect)));
            bool hasIdentity = options.Login is not null || security is { Tls: not null, HasCertificate: true };
            return protects && hasIdentity ? (security with { SetsAcl = true }).Apply(options) : options;
        }
        catch (Exception failure) when (failure is FormatException or TlsException)
        {
            throw new CommandFailure(failure.Message);
        }
    }

    private void Connect(ZooKeeperOptions options)
    {
        TaskCompletionSource<string?> problem = new();
        _client = new ZooKeeperClient(options, _platform.Seams);
        Calls = _client.On(_mailbox);
        _client.Subscribe(_mailbox, state =>
        {
            if (state.IsConnected || state.Problem is not null)
            {
                problem.TrySetResult(state.Problem);
            }
        });
        _client.Start();
        if (!problem.Task.Wait(ConnectTimeout))
        {
            throw new CommandFailure($"ZooKeeper at {options.Address} does not answer.");
        }

        if (problem.Task.Result is { } failure)
        {
            throw new CommandFailure(failure);
        }

        if (Wait<ZooKeeperResult>(done => Calls.Exists("/", done)).Error == ZooKeeperError.NoNode)
        {
            throw new CommandFailure($"The chroot {options.Address.Chroot} does not exist in ZooKeeper.");
        }
    }

    private sealed class Starter(Action start) : WorkItem
    {
        public override void Run() => start();
    }
}
