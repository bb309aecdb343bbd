using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.ZooKeeper;

/// <summary>
/// The login on one connection. The mechanism may block, so it runs on a mailbox of its own. A failed login ends the
/// connection: the client never continues without its identity.
/// </summary>
internal sealed class SaslExchange(
    ServerConnection connection, Func<string, ISaslClient> create, IMailbox logins, IMailbox reactor, Action done)
{
    private const int RoundsMax = 8;

    private ISaslClient? _mechanism;
    private int _rounds;

    public void Start()
    {
        connection.Closed += () => logins.Post(new ActionItem(() => (_mechanism as IDisposable)?.Dispose()));
        Compute(() => (_mechanism = create(connection.Server.Host)).Begin());
    }

    private void Compute(Func<byte[]?> step) => logins.Post(new ActionItem(() =>
    {
        try
        {
            byte[]? token = step();
            reactor.Post(new ActionItem(() => Continue(token)));
        }
        catch (Exception failure) when (failure is SaslException or KerberosException)
        {
            reactor.Post(new ActionItem(() => Fail(failure.Message)));
        }
    }));

    private void Continue(byte[]? token)
    {
        if (connection.IsClosed)
        {
            return;
        }

        if (token is null)
        {
            connection.Login = null;
            done();
        }
        else if (++_rounds > RoundsMax)
        {
            Fail($"it takes more than {RoundsMax} rounds");
        }
        else
        {
            connection.Login = this;
            connection.Send(ZooKeeperRequests.Sasl(token), OnChallenge);
        }

        connection.Flush();
    }

    private void OnChallenge(ZooKeeperReply reply)
    {
        if (reply.Error != ZooKeeperError.Ok)
        {
            OnRejected();
            return;
        }

        byte[] challenge = reply.Body.Bytes() ?? [];
        Compute(() => _mechanism!.Respond(challenge));
    }

    /// <summary>Some versions of ZooKeeper send an error, others close the connection.</summary>
    public void OnRejected() => Fail("the server rejects the credentials of the JAAS file, or is not set up for SASL");

    private void Fail(string reason) => connection.Fail($"the SASL login failed: {reason.TrimEnd('.')}");
}
