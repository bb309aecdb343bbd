using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Lets a work item make a <see cref="BlockingCall"/> with records in a buffer of its own.</summary>
internal sealed class DetachedCaller(IReactor reactor) : IBlockingCaller
{
    public IReactor Reactor => reactor;

    public void OnSuspended()
    {
    }

    public void OnResumed()
    {
    }
}
