using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>A delegate as a work item.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ActionItem(Action action) : WorkItem
{
    public override void Run() => action();
}
