using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>Removes expired delegation tokens periodically, while this node is the active controller.</summary>
internal sealed class TokenExpiry(
    IControllerChannel controller, ClusterView cluster, TimeProvider time, IMailbox mailbox, TimeSpan interval)
    : WorkItem
{
    private Timeout? _timer;
    private RemoveExpiredTokensCommand? _command;

    /// <summary>Does nothing if tokens are not enabled. From any thread.</summary>
    public static void Start(
        ConfigValues values, IControllerChannel controller, ClusterView cluster, TimeProvider time, IMailbox mailbox)
    {
        if (new TokenIssuer(values).IsEnabled)
        {
            long intervalMs = Math.Min(TokenKeys.ExpiryCheckIntervalMs.In(values), int.MaxValue);
            mailbox.Post(new TokenExpiry(controller, cluster, time, mailbox, TimeSpan.FromMilliseconds(intervalMs)));
        }
    }

    /// <summary>At the start, and when a command has ended.</summary>
    public override void Run() =>
        mailbox.Arm(_timer ??= new Timeout(this), _command is { HasMore: true } ? TimeSpan.Zero : interval);

    private void Remove()
    {
        _command = controller.Leader == cluster.Self && !cluster.Image.DelegationTokens.IsEmpty
            ? new RemoveExpiredTokensCommand(time.UnixMilliseconds)
            : null;
        if (_command is null)
        {
            Run();
        }
        else
        {
            controller.Submit(_command, this, mailbox);
        }
    }

    private sealed class Timeout(TokenExpiry expiry) : TimerItem
    {
        public override void Fire() => expiry.Remove();
    }
}
