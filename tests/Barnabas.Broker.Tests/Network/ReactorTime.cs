using Barnabas.Kernel;

namespace Barnabas.Broker.Tests;

/// <summary>The time of a reactor, which the test moves.</summary>
internal sealed class ReactorTime(TestReactor reactor) : TimeProvider
{
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => reactor.Now.Ticks;
}
