using System.CommandLine;
using System.Globalization;

namespace Barnabas.Cli.Tests;

/// <summary>The options that say which offsets are reset.</summary>
public sealed class OffsetResetTests
{
    [Theory]
    [InlineData("t:0,1", "--topic", "t:0", "--topic", "t:1")]
    [InlineData("t:0,1,2 u:3", "--topic", "t:0,1", "--topic", "u:3", "--topic", "t:1,2")]
    [InlineData("t:", "--topic", "t", "--topic", "t:1")]
    [InlineData("t:", "--topic", "t:1", "--topic", "t")]
    public void Partitions_of_a_topic_that_is_named_twice_are_united(string topics, params string[] arguments)
    {
        OffsetResetOptions options = new();
        Command command = new("reset");
        options.AddTo(command);
        Assert.Equal(topics, string.Join(' ', options.Topics(command.Parse(arguments))
            .Select(static topic => $"{topic.Key}:{string.Join(',', topic.Value ?? [])}")));
    }

    [Theory]
    [InlineData("--by-duration", "P1DT2H", "2026-03-02T22:00:00Z")]
    [InlineData("--by-duration", "pt0.5s", "2026-03-03T23:59:59.5Z")]
    [InlineData("--to-datetime", "2026-03-04T05:06:07.089", "2026-03-04T05:06:07.089Z")]
    [InlineData("--to-datetime", "2026-03-04T05:06:07.089+02:00", "2026-03-04T03:06:07.089Z")]
    [InlineData("--to-datetime", "2026-03-04T05:06:07.089-02", "2026-03-04T07:06:07.089Z")]
    [InlineData("--to-datetime", "2026-03-04T05:06:07Z", "2026-03-04T05:06:07Z")]
    public void A_time_is_in_UTC_unless_it_names_its_zone(string option, string value, string time) => Assert.Equal(
        DateTimeOffset.Parse(time, CultureInfo.InvariantCulture),
        TargetOf(option, value).Time);

    /// <summary>Months and years have no fixed length, and other forms of dates differ between countries.</summary>
    [Theory]
    [InlineData("--by-duration", "P5M")]
    [InlineData("--by-duration", "P1Y")]
    [InlineData("--by-duration", "P1MT5M")]
    [InlineData("--by-duration", "5")]
    [InlineData("--by-duration", "P99999999999999D")]
    [InlineData("--by-duration", "P9999999D")]
    [InlineData("--to-datetime", "03/04/2026")]
    [InlineData("--to-datetime", "2026-03-04")]
    [InlineData("--to-datetime", "2026-03-04 05:06:07.089")]
    [InlineData("--to-datetime", "2026-03-04T05:06:07.5")]
    public void A_time_that_can_be_misunderstood_is_refused(string option, string value)
    {
        CommandFailure refusal = Assert.Throws<CommandFailure>(() => TargetOf(option, value));
        Assert.StartsWith($"{option}: '{value}' is not ", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "app-counts-changelog")]
    [InlineData(true, "app-KSTREAM-MAP-0000000001-repartition")]
    [InlineData(true, "app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic")]
    [InlineData(false, "app-output")]
    [InlineData(false, "application-counts-changelog")]
    [InlineData(false, "app")]
    public void Internal_topics_of_an_application_are_known_by_their_names(bool isInternal, string topic) =>
        Assert.Equal(isInternal, StreamsApplicationResetCommand.IsInternal(topic, "app"));

    private static OffsetResetTarget TargetOf(params string[] arguments)
    {
        OffsetResetOptions options = new();
        Command command = new("reset");
        options.AddTo(command);
        return options.Target(command.Parse(arguments), new Midnight(), onlyGroup: null, new(OutputFormat.Text));
    }

    /// <summary>A clock that stands still.</summary>
    private sealed class Midnight : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(2026, 3, 4, 0, 0, 0, TimeSpan.Zero);
    }
}
