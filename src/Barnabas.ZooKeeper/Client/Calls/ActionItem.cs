using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>A delegate as a work item.</summary>
internal sealed class ActionItem(Action action) : WorkItem
{
    public override void Run() => action();
}
