using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Lets a connection make a <see cref="BlockingCall"/> while it handles what it has received. If that is suspended, the
/// connection keeps the reactor's receive buffer and is not read from. It can be closed meanwhile.
/// </summary>
internal sealed class ReceivingCaller(IConnection transport, ReactorWorkspace workspace, Action? whenSuspended = null)
    : IBlockingCaller
{
    private byte[]? _slab;

    public IReactor Reactor => workspace.Reactor;

    public bool IsSuspended => _slab is not null;

    public void OnSuspended()
    {
        _slab = workspace.TakeSlab();
        transport.NotifyWhenReadable(false);
        whenSuspended?.Invoke();
    }

    public void OnResumed()
    {
        workspace.RestoreSlab(_slab!);
        _slab = null;
        transport.NotifyWhenReadable(true);
    }
}
