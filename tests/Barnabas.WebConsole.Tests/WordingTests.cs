using Barnabas.Kernel;

namespace Barnabas.WebConsole.Tests;

/// <summary>The amounts that users type, and the errors that they read.</summary>
public sealed class WordingTests
{
    [Theory]
    [InlineData("retention.ms", "7d", "604800000")]
    [InlineData("retention.ms", "1h 30min", "5400000")]
    [InlineData("retention.ms", "-1", "-1")]
    [InlineData("log.retention.hours", "1.5 d", "36")]
    [InlineData("retention.bytes", "10 GiB", "10737418240")]
    [InlineData("producer_byte_rate", "5MB/s", "5000000")]
    [InlineData("ssl.key.password", "7d", "7d")]
    public void Units_are_converted(string key, string value, string expected) =>
        Assert.Equal(expected, Units.Convert(key, value));

    [Theory]
    [InlineData("retention.ms", "10 GiB")]
    [InlineData("retention.ms", "6M")]
    [InlineData("retention.ms", "6m")]
    [InlineData("retention.bytes", "10G")]
    [InlineData("log.retention.hours", "90min")]
    [InlineData("retention.bytes", "999999999999999 TiB")]
    public void A_wrong_amount_is_refused(string key, string value) =>
        Assert.Contains(value, Assert.Throws<ApiException>(() => Units.Convert(key, value)).Message);

    [Fact]
    public void No_error_is_a_bare_name() => Assert.All(
        Enum.GetValues<ErrorCode>().Where(static code => code != ErrorCode.None),
        static code => Assert.DoesNotContain($"{code}", ErrorText.Explain($"t-0: {code}; t-1: {code}")));
}
