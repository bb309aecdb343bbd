namespace Barnabas.Kernel;

/// <summary>A delegate as a timer.</summary>
public sealed class ActionTimer(Action action) : TimerItem
{
    public override void Fire() => action();
}
