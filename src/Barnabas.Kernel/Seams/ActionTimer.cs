using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>A delegate as a timer.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ActionTimer(Action action) : TimerItem
{
    public override void Fire() => action();
}
