using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Closes a connection on its reactor, at the request of another thread.</summary>
/// <param name="onlyIfStalled">See <see cref="Connection.CloseIfStalled"/>.</param>
internal sealed class CloseItem(Connection connection, bool onlyIfStalled) : WorkItem
{
    public override void Run()
    {
        if (!connection.Reactor.IsCurrent)
        {
            // It was moved after this was posted. On its new reactor this item comes after the move.
            connection.Reactor.Post(this);
        }
        else if (onlyIfStalled)
        {
            connection.CloseIfStalled();
        }
        else if (!connection.IsClosed)
        {
            // Acknowledgements of this turn may be waiting to be sent together.
            connection.Flush();
            connection.Close();
        }
    }
}
