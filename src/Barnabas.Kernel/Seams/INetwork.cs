using System.ComponentModel;
using System.Net;

namespace Barnabas.Kernel;

/// <summary>The network of a node: its reactors and its listeners.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface INetwork
{
    IReadOnlyList<IReactor> Reactors { get; }

    /// <summary>
    /// For connections that must work while a disk blocks the others. It serves no requests, and starts with its first
    /// use. The first of <see cref="Reactors"/> if there can be none. Thread-safe.
    /// </summary>
    IReactor SpareReactor => Reactors[0];

    /// <summary>
    /// Accepts connections and distributes them over the reactors. Throws <see cref="NetworkException"/> if it cannot
    /// bind to the address (in use, not local, no permission). <c>IPv6Any</c> means all addresses of both families.
    /// Thread-safe.
    /// </summary>
    IListener Listen(IPEndPoint local, IConnectionAcceptor acceptor);
}
