using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

/// <summary>Housekeeping whose most frequent round runs when the test says so, a second after the last one.</summary>
internal sealed class ManualHousekeeping : TimeProvider, IMailbox
{
    private TimerItem? _tick;
    private long _nowMs = TestLog.Now;

    public ManualHousekeeping(TestLog test) =>
        new LogHousekeeping(test.Directories, [test.Directory], this, this, new()).Start();

    public string Name => "housekeeping";

    public bool IsCurrent => true;

    public MonotonicTime Now => default;

    public void Tick(int times = 1)
    {
        for (int i = 0; i < times; i++)
        {
            _nowMs += 1000;
            _tick!.Fire();
        }
    }

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(_nowMs);

    public void Post(WorkItem item) => item.Run();

    public void Arm(TimerItem timer, TimeSpan delay) => _tick ??= timer;

    public void Disarm(TimerItem timer)
    {
    }
}
