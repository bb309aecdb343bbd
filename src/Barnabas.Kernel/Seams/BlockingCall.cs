using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// Encloses code on a reactor that may wait for a disk, or for a lock that is held during a write. That code must be
/// safe on any thread. The caller holds no lock around it, and as after an <c>await</c>, other work of the reactor may
/// have run by its end.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct BlockingCall
{
    private readonly IBlockingCaller? _caller;
    private readonly long _call;

    /// <param name="caller">Null if the work cannot be suspended, or is not on a reactor.</param>
    public BlockingCall(IBlockingCaller? caller)
    {
        _caller = caller;
        _call = caller?.Reactor.BeginBlocking(caller) ?? 0;
    }

    public void Dispose()
    {
        if (_call != 0)
        {
            _caller!.Reactor.EndBlocking(_caller, _call);
        }
    }
}
