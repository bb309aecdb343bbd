using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Keeps the broker's old session alive in a restored ensemble, and with it the registration that the backup has.
/// Nothing is read or written in it.
/// </summary>
/// <param name="mailbox">Owns the state.</param>
internal sealed class KeptSession(ZooKeeperOptions options, NodeSeams seams, IMailbox mailbox)
{
    private ZooKeeperClient? _client;

    public void Keep(ZooKeeperSessionKey key)
    {
        Close();
        ZooKeeperClient client = _client = new ZooKeeperClient(
            options with { ContinuedSession = key, PreviousSession = null, CreatesChroot = false },
            seams,
            seams.Network.SpareReactor);
        client.Subscribe(mailbox, state =>
        {
            if (state.IsConnected && state.SessionId != key.Id && client == _client)
            {
                Close();
            }
        });
        client.Start();
    }

    public void Close(Action? whenDone = null)
    {
        if (_client is { } client)
        {
            _client = null;
            client.Close(mailbox, () => whenDone?.Invoke());
        }
        else
        {
            whenDone?.Invoke();
        }
    }
}
