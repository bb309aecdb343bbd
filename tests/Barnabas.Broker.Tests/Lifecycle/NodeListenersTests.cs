using Barnabas.Kernel;

namespace Barnabas.Broker.Tests;

public sealed class NodeListenersTests
{
    [Theory]
    [InlineData(1_048_576)]
    [InlineData(104_857_600)]
    [InlineData(200_000_000)]
    [InlineData((1 << 29) - 4)]
    [InlineData(600_000_000)]
    [InlineData(2_000_000_000)]
    public void The_largest_request_that_is_allowed_fits_into_a_buffer(int requestBytesMax)
    {
        ConnectionLimits limits = new() { RequestBytesMax = requestBytesMax };

        BufferPoolOptions options = NodeListeners.PartialsFor(limits);

        Assert.True(options.BufferBytesMax >= requestBytesMax + sizeof(int));
        // Beside the buffer that it has outgrown, and the reserve for small requests.
        Assert.True(options.BufferBytesMax * 1.5 <= options.LimitBytes * 7 / 8);
    }

    [Fact]
    public void A_small_budget_is_kept_if_the_largest_request_fits() => Assert.Equal(
        64 << 20,
        NodeListeners.PartialsFor(new() { RequestBytesMax = (32 << 20) - 4, PartialBytesMax = 64 << 20 }).LimitBytes);
}
