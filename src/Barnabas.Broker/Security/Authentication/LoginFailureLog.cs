using System.Net;

using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>
/// Logs each cause of failed logins once in <see cref="Interval"/> for each listener and address, because clients
/// retry. From any thread.
/// </summary>
internal sealed class LoginFailureLog(Action<string> write)
{
    /// <summary>Limits memory and log lines, however many addresses a peer has.</summary>
    public const int CausesMax = 1000;

    private const int ClientIdLengthMax = 80;

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly HashSet<(string Listener, IPAddress Address, string Cause)> _logged = [];
    private MonotonicTime? _since;
    private long _unlogged;

    /// <param name="mechanism">Null if the client has not chosen one that is enabled.</param>
    public void Report(
        LoginFailure failure, string listener, string? mechanism, IPEndPoint peer, string? clientId, MonotonicTime now)
    {
        long unlogged = 0;
        lock (_lock)
        {
            if (_since is not { } since || now - since >= Interval)
            {
                (_since, unlogged, _unlogged) = (now, _unlogged, 0);
                _logged.Clear();
            }

            if (_logged.Count >= CausesMax || !_logged.Add((listener, peer.Address, mechanism + failure.Cause)))
            {
                _unlogged++;
                return;
            }
        }

        string client = clientId is null ? "" : $" (client id '{SaslText.Printable(clientId, ClientIdLengthMax)}')";
        write($"The {mechanism ?? "SASL"} login from {peer}{client} on listener {listener} failed: {failure.Cause}. "
            + $"{failure.Remedy}.{(unlogged == 0 ? "" : $" ({unlogged} earlier failures were not logged)")}");
    }
}
