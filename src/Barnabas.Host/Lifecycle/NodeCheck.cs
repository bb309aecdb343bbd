using System.Net;
using System.Net.Sockets;
using Barnabas.Broker;
using Barnabas.Broker.ZooKeeperMode;
using Barnabas.Configuration;
using Barnabas.Platform;
using Barnabas.Security;
using Barnabas.Tiering.S3;
using Microsoft.Extensions.Logging;

namespace Barnabas.Host;

/// <summary>Tries the start of a node with the real seams, without changing a file or using a port.</summary>
public static class NodeCheck
{
    // IP_BIND_ADDRESS_NO_PORT
    private const int BindsAddressOnly = 24;

    /// <summary>Why the node would not start, or would start without a directory. Blocks.</summary>
    /// <param name="loggers">Get the warnings of the start.</param>
    /// <param name="withStorage">False to leave out the directories.</param>
    public static IReadOnlyList<string> FindProblems(
        NodeConfiguration configuration, ILoggerFactory loggers, bool withStorage) =>
        FindProblems(configuration, loggers, withStorage, NativeCodecs.Create());

    /// <summary>The same with other codecs than the C libraries.</summary>
    public static IReadOnlyList<string> FindProblems(
        NodeConfiguration configuration, ILoggerFactory loggers, bool withStorage, CompressionCodecs codecs)
    {
        using PlatformSeams seams = PlatformSeams.Create(new TransportOptions
        {
            Reactors = 1,
            OnFault = (name, failure) => Log.MailboxFault(loggers.CreateLogger("node"), name, failure),
        });
        BrokerNode node = new(configuration, seams.Seams, codecs, new BrokerLog(loggers))
        {
            Java = JavaSettings.OfProcess(configuration.Written),
            ZooKeeper = new ZooKeeperSupport(),
            OpenObjectStore = static settings => new S3Store(settings),
        };
        return
        [
            .. node.CheckSettings(Bind),
            .. withStorage ? node.CheckStorage() : [],
            .. withStorage ? DirectoryAccess.FindProblems(configuration) : [],
        ];
    }

    /// <summary>Only the address: the port may belong to the node that this one is to replace.</summary>
    private static void Bind(IPEndPoint local)
    {
        if (local.Address.Equals(IPAddress.IPv6Any) || !OperatingSystem.IsLinux())
        {
            return;
        }

        try
        {
            using Socket socket = new(local.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.SetRawSocketOption((int)SocketOptionLevel.IP, BindsAddressOnly, BitConverter.GetBytes(1));
            socket.Bind(new IPEndPoint(local.Address, 0));
        }
        catch (SocketException failure) when (
            failure.SocketErrorCode is SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported)
        {
            throw new NetworkException($"cannot listen on {local}: {failure.Message}");
        }
        catch (SocketException)
        {
            // A sandbox may forbid the option; that says nothing about the address.
        }
    }
}
