using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>Work on a reactor that can be suspended within a <see cref="BlockingCall"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IBlockingCaller
{
    IReactor Reactor { get; }

    /// <summary>
    /// The call takes long, and the reactor continues on another thread. Called on that thread before any other work,
    /// which must not reuse the memory of the suspended work or enter it again.
    /// </summary>
    void OnSuspended();

    /// <summary>The call has returned, and its thread runs the reactor again.</summary>
    void OnResumed();
}
