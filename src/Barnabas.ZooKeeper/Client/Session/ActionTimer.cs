using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>A delegate as a timer.</summary>
internal sealed class ActionTimer(Action action) : TimerItem
{
    public override void Fire() => action();
}
