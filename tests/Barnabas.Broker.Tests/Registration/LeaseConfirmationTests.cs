using Barnabas.Kernel;

namespace Barnabas.Broker.Tests;

public sealed class LeaseConfirmationTests
{
    private readonly LeaseConfirmation _confirmation = new(TimeSpan.FromSeconds(2));

    [Fact]
    public void Leaderships_are_confirmed_by_regular_heartbeats_and_not_right_after_a_pause()
    {
        Assert.Equal(At(14), Beat(10));
        Assert.Equal(At(16), Beat(12));
        Assert.Equal(At(18), Beat(14));

        // Paused for seven seconds; then it hurries to be unfenced.
        Assert.Null(Beat(21));
        Assert.Null(Beat(21.02));
        Assert.Null(Beat(22));
        Assert.Equal(At(27), Beat(23));
    }

    /// <summary>
    /// A process that was just started is cut off: what its metadata said before it was unfenced may be outdated.
    /// </summary>
    [Fact]
    public void Nothing_is_confirmed_before_a_new_process_is_unfenced()
    {
        Assert.Null(Beat(10, isFenced: true));
        Assert.Null(Beat(10.25, isFenced: true));
        Assert.Equal(At(14.5), Beat(10.5));

        // It was replaced while it was paused, and registers again.
        Assert.Null(Beat(30, isFenced: true));
        _confirmation.OnRegistered();
        Assert.Null(Beat(30.25, isFenced: true));
        Assert.Equal(At(34.5), Beat(30.5));
    }

    private static MonotonicTime At(double seconds) => new MonotonicTime(0) + TimeSpan.FromSeconds(seconds);

    private MonotonicTime? Beat(double sentAt, bool isFenced = false) =>
        _confirmation.OnHeartbeat(At(sentAt), isFenced);
}
