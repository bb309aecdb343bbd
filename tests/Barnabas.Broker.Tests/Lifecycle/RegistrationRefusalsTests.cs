using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

public sealed class RegistrationRefusalsTests
{
    private const ErrorCode Duplicate = ErrorCode.DuplicateBrokerRegistration;

    private static readonly Uuid Mine = new(5, 500);
    private static readonly MonotonicTime Start = default(MonotonicTime) + TimeSpan.FromHours(1);

    private readonly RegistrationRefusals _refusals = new(7, "mine", timeout: TimeSpan.FromSeconds(60));

    [Fact]
    public void A_twin_is_told_of_once_and_waited_for()
    {
        (string? news, bool isFinal) = On(ErrorCode.DuplicateBrokerRegistration, Start);
        Assert.Contains("node.id=7 is alive", news, StringComparison.Ordinal);
        Assert.False(isFinal);

        Assert.Equal(
            (null, false), On(ErrorCode.DuplicateBrokerRegistration, Start + TimeSpan.FromSeconds(59)));
        (news, isFinal) = On(ErrorCode.DuplicateBrokerRegistration, Start + TimeSpan.FromSeconds(60));
        Assert.NotNull(news);
        Assert.True(isFinal);
    }

    [Fact]
    public void Another_cluster_stays_another_cluster() =>
        Assert.True(On(ErrorCode.InconsistentClusterId, Start).IsFinal);

    [Fact]
    public void A_controller_that_is_not_there_refuses_nobody()
    {
        Assert.Equal((null, false), On(ErrorCode.RequestTimedOut, Start));
        Assert.Equal((null, false), On(ErrorCode.RequestTimedOut, Start + TimeSpan.FromHours(1)));
    }

    [Fact]
    public void The_session_of_the_last_process_is_no_alarm_until_it_should_have_expired()
    {
        List<string> waits = [];
        RegistrationRefusals refusals = Waiting(Mine, waits);
        MetadataImage image = WithBrokerIn(Mine);

        Assert.Equal((null, false), refusals.On(Duplicate, Start, image));
        Assert.Equal((null, false), refusals.On(Duplicate, Start + TimeSpan.FromSeconds(17), image));
        Assert.Contains("last process of broker 7", Assert.Single(waits), StringComparison.Ordinal);
        string? news = refusals.On(Duplicate, Start + TimeSpan.FromSeconds(18), image).Message;
        Assert.Contains("node.id=7 is alive", news, StringComparison.Ordinal);
        Assert.Equal((null, false), refusals.On(Duplicate, Start + TimeSpan.FromSeconds(19), image));
    }

    [Fact]
    public void A_broker_with_other_directories_is_reported_at_once() => Assert.Contains(
        "node.id=7 is alive",
        Waiting(Mine, []).On(Duplicate, Start, WithBrokerIn(new Uuid(5, 600))).Message,
        StringComparison.Ordinal);

    private static RegistrationRefusals Waiting(Uuid directory, List<string> waits) =>
        new(7, "mine", timeout: TimeSpan.FromSeconds(60))
        {
            SessionTimeout = TimeSpan.FromSeconds(9),
            Directories = [directory],
            Waits = waits.Add,
        };

    private static MetadataImage WithBrokerIn(Uuid directory)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(new RegisterBrokerRecord { BrokerId = 7, BrokerEpoch = 1, LogDirs = [directory] }, 1);
        return delta.Apply(1, 1, 0);
    }

    private (string? Message, bool IsFinal) On(ErrorCode error, MonotonicTime now) =>
        _refusals.On(error, now, MetadataImage.Empty);
}
