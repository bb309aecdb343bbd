using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>The receiver of the results and watch events of an <see cref="IZooKeeper"/>.</summary>
/// <param name="sessionId">The only session in which its calls may run; 0 for any.</param>
internal sealed class Caller(IMailbox mailbox, long sessionId)
{
    private volatile bool _isGone;

    public bool IsGone => _isGone;

    public bool Accepts(long session) => sessionId == 0 || sessionId == session;

    public void Leave() => _isGone = true;

    public void Post<T>(Action<T> callback, T value) => mailbox.Post(new ActionItem(() =>
    {
        if (!_isGone)
        {
            callback(value);
        }
    }));
}
