namespace Barnabas.Broker;

/// <summary>The address of a listener of another node.</summary>
/// <param name="Host">A name or an IP address. Names are resolved again for each connection.</param>
internal readonly record struct PeerAddress(string Host, int Port, PeerListener Listener = PeerListener.InterBroker)
{
    public override string ToString() => Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
