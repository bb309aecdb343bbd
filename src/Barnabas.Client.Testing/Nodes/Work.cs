namespace Barnabas.Client.Testing;

internal sealed class Work(Action action) : WorkItem
{
    public override void Run() => action();
}
