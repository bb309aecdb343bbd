using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// A connection whose client has used more than its quota is not read for a while (KIP-219). Belongs to the reactor of
/// the connection.
/// </summary>
internal sealed class Muting(Connection connection) : TimerItem
{
    private MonotonicTime _until;

    public bool IsOn => connection.Reactor.Now < _until;

    /// <summary>Extends the pause: it lasts at least this long from now on.</summary>
    public void Extend(TimeSpan wait)
    {
        MonotonicTime until = connection.Reactor.Now + wait;
        if (until > _until)
        {
            _until = until;
            connection.Reactor.Arm(this, wait);
        }
    }

    public override void Fire()
    {
        if (IsOn)
        {
            connection.Reactor.Arm(this, _until - connection.Reactor.Now);
        }
        else
        {
            connection.ResumeIfPossible();
        }
    }
}
