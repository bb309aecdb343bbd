using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>Accepts or refuses new connections.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IConnectionAcceptor
{
    /// <summary>
    /// Called on the connection's reactor when it is established. Null refuses it: it is closed without sending
    /// anything.
    /// </summary>
    IConnectionHandler? Accept(IConnection connection);

    /// <summary>An outgoing connection could not be made. Never called for listeners.</summary>
    void ConnectFailed(ConnectFailure failure)
    {
    }
}
