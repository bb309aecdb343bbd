using System.ComponentModel;
using System.Net;

namespace Barnabas.Kernel;

/// <summary>An open listening socket. Disposing it stops accepting; accepted connections stay open.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IListener : IDisposable
{
    /// <summary>The address with the port the system chose if 0 was requested.</summary>
    IPEndPoint Local { get; }
}
