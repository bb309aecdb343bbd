using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>The real implementations of all seams. Disposing it ends their threads.</summary>
public sealed class PlatformSeams : IDisposable
{
    private readonly IDisposable _network;
    private readonly ThreadScheduler _scheduler;

    private PlatformSeams(INetwork network, IDisposable networkOwner, IDisk disk, TransportOptions options)
    {
        _network = networkOwner;
        _scheduler = new ThreadScheduler(options.Time, options.OnFault);
        Seams = new NodeSeams(options.Time, new SystemEntropy(), disk, network, _scheduler)
        {
            Tls = new TlsProvider(_scheduler, prefersOpenSsl: network is EpollNetwork),
            Kerberos = OperatingSystem.IsLinux() ? new SystemKerberos() : null,
        };
    }

    public NodeSeams Seams { get; }

    /// <summary>
    /// Creates the best implementations for this system: system calls on Linux, the class library elsewhere.
    /// </summary>
    public static PlatformSeams Create(TransportOptions options) =>
        HostSystem.IsPortable ? CreatePortable(options) : CreateForLinux(options);

    /// <summary>Creates the implementations that use the class library only.</summary>
    public static PlatformSeams CreatePortable(TransportOptions options)
    {
        SocketNetwork network = new(options);
        return new PlatformSeams(network, network, HostSystem.CreatePortableDisk(), options);
    }

    /// <summary>
    /// Closes the connections and ends the reactors, then runs what was posted to the mailboxes and ends those. Waits
    /// for all threads.
    /// </summary>
    public void Dispose()
    {
        _network.Dispose();
        _scheduler.Dispose();
    }

    private static PlatformSeams CreateForLinux(TransportOptions options)
    {
        EpollNetwork network = new(options);
        return new PlatformSeams(network, network, new LinuxDisk(), options);
    }
}
