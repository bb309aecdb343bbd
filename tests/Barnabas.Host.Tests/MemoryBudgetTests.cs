using System.Globalization;
using Barnabas.Configuration;

namespace Barnabas.Host.Tests;

public sealed class MemoryBudgetTests
{
    [Fact]
    public void A_large_machine_keeps_all_defaults() =>
        Assert.Empty(new MemoryBudget(4L << 30, Processors: 64).LoweredDefaults(static _ => null));

    [Theory]
    [InlineData(32)]
    [InlineData(192)]
    [InlineData(500)]
    public void The_limits_are_valid_and_leave_a_third_of_the_memory(long mebibytes)
    {
        IReadOnlyDictionary<string, string> lowered =
            new MemoryBudget(mebibytes << 20, Processors: 64).LoweredDefaults(static _ => null);
        PropertiesFile file = PropertiesFile.Parse(
            "process.roles=broker\nnode.id=2\ncontroller.quorum.voters=1@localhost:1\ncontroller.listener.names=C");
        Assert.Empty(NodeConfiguration.Parse(file, lowered).Problems);

        long requests = Value("barnabas.requests.memory.max.bytes");
        long sum = requests + Value("barnabas.index.memory.max.bytes") + Value("log.cleaner.dedupe.buffer.size");
        Assert.InRange(sum, 0, (mebibytes << 20) * 2 / 3);
        Assert.InRange(Value("socket.request.max.bytes"), 2 << 20, requests / 2);
        Assert.Equal(Math.Max(1, mebibytes / 64), Value("barnabas.reactor.threads"));

        long Value(string key) => long.Parse(lowered[key], CultureInfo.InvariantCulture);
    }

    [Fact]
    public void What_the_operator_has_set_stays() =>
        Assert.Empty(new MemoryBudget(64 << 20, Processors: 64).LoweredDefaults(static _ => "1"));
}
