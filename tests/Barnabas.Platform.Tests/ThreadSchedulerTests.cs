using Barnabas.Kernel;

namespace Barnabas.Platform.Tests;

public sealed class ThreadSchedulerTests
{
    [Fact]
    public void Dispose_also_ends_a_mailbox_that_is_created_meanwhile()
    {
        ThreadScheduler scheduler = new(TimeProvider.System, static (_, _) => { });
        IMailbox oldest = scheduler.CreateMailbox("oldest");
        TaskCompletionSource<Thread> newest = new();
        TaskCompletionSource<Thread> late = new();
        scheduler.CreateMailbox("newest").Post(new Call(() => newest.SetResult(Thread.CurrentThread)));
        oldest.Post(new Call(() =>
        {
            newest.Task.Result.Join();
            scheduler.CreateMailbox("late").Post(new Call(() => late.SetResult(Thread.CurrentThread)));
        }));

        scheduler.Dispose();

        Assert.True(late.Task is { IsCompleted: true, Result.IsAlive: false });
    }

    private sealed class Call(Action action) : WorkItem
    {
        public override void Run() => action();
    }
}
