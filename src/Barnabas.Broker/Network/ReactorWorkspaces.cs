using System.Collections.Frozen;

using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// The workspace of each reactor of a node. From any thread; a workspace itself only from its reactor.
/// </summary>
/// <param name="bulkRequests">Makes the mailbox for bulk requests of a reactor; null if nobody sends any.</param>
internal sealed class ReactorWorkspaces(
    IEnumerable<IReactor> reactors, IMailbox longRequests, Func<IReactor, IMailbox>? bulkRequests = null)
{
    private readonly FrozenDictionary<IReactor, ReactorWorkspace> _all = reactors.ToFrozenDictionary(
        static reactor => reactor,
        reactor => new ReactorWorkspace(reactor, longRequests, bulkRequests?.Invoke(reactor) ?? reactor));

    public ReactorWorkspace Of(IReactor reactor) => _all[reactor];
}
