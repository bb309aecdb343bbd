using System.Net;
using Barnabas.Configuration;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Logs failed handshakes with their remedy: each cause once for each peer in <see cref="Interval"/>, and for at most
/// <see cref="PeersMax"/> peers, so that clients that retry cannot fill the log. From any thread.
/// </summary>
/// <param name="isOutgoing">This node is the client.</param>
internal sealed class HandshakeLog(TlsLink link, bool isOutgoing, TimeProvider time, Action<string> write)
{
    public const int PeersMax = 20;

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<TlsFailureKind, Cause> _causes = [];

    public void Report(IPEndPoint peer, TlsFailure failure)
    {
        long skipped;
        lock (_lock)
        {
            Cause cause = _causes.GetValueOrDefault(failure.Kind) ?? (_causes[failure.Kind] = new Cause());
            if (cause.Peers.Count == 0 || time.Monotonic >= cause.Until)
            {
                cause.Peers.Clear();
                cause.Until = time.Monotonic + Interval;
            }

            // A client has another port each time.
            if (cause.Peers.Count >= PeersMax || !cause.Peers.Add((peer.Address, isOutgoing ? peer.Port : 0)))
            {
                cause.Skipped++;
                return;
            }

            (skipped, cause.Skipped) = (cause.Skipped, 0);
        }

        string more = skipped == 0 ? "" : $" ({skipped} more like this since the last message)";
        write($"TLS has failed on the connection {(isOutgoing ? "to" : "from")} {peer} ({link}): {failure}. "
            + $"{RemedyOf(failure.Kind)}.{more}");
    }

    private string RemedyOf(TlsFailureKind kind)
    {
        string ssl = link.Name == TlsLink.ZooKeeper ? "zookeeper.ssl" : "ssl";
        return kind switch
        {
            TlsFailureKind.Closed or TlsFailureKind.NotTls or TlsFailureKind.PlaintextKafka when isOutgoing =>
                "Check that this port of the peer uses TLS, and look into the peer's log",
            TlsFailureKind.PlaintextKafka or TlsFailureKind.NotTls =>
                $"Set security.protocol={(link.NamesUsers ? "SSL" : "SASL_SSL")} in the client",
            TlsFailureKind.Closed => "The client may not trust this node's certificate, or expect another host name",
            TlsFailureKind.TimedOut =>
                $"Check the network and the load of both sides, or raise {TlsKeys.HandshakeTimeoutMs.Name}",
            TlsFailureKind.TooManyHandshakes =>
                $"Find out who opens so many connections, or raise {TlsKeys.HandshakesMax.Name}",
            TlsFailureKind.NoCommonProtocol => $"Compare {ssl}.enabled.protocols of both sides",
            TlsFailureKind.NoCommonCipher => $"Compare {ssl}.cipher.suites of both sides and the type of the key",
            TlsFailureKind.CertificateMissing =>
                "Give the client a key store with a certificate of an authority in this node's trust store",
            TlsFailureKind.CertificateUntrusted =>
                $"Add its authority to {ssl}.truststore.location, or have the peer send the intermediate certificates",
            TlsFailureKind.CertificateExpired => "Renew it, or check the clock of this machine",
            TlsFailureKind.CertificateInvalid => "Issue it again; that of a node needs serverAuth and clientAuth",
            TlsFailureKind.WrongHost => "Issue it with the host name that the peer advertises as an alternative name",
            TlsFailureKind.NoUser => $"Add a rule, or DEFAULT, to {TlsKeys.MappingRules.Name}",
            TlsFailureKind.RefusedByPeer =>
                "Check that the peer trusts this node's certificate, that it is valid, and that it has the right names",
            _ => "Check what the peer is, and whether something on the way changes the traffic",
        };
    }

    private sealed class Cause
    {
        public HashSet<(IPAddress, int)> Peers { get; } = [];

        public MonotonicTime Until { get; set; }

        public long Skipped { get; set; }
    }
}
