using Barnabas.Configuration;

namespace Barnabas.Cli.Tests;

public sealed class StartCommandTests
{
    [Theory]
    [InlineData("barnabas", "barnabas")]
    [InlineData("out/barnabas", "out/barnabas")]
    [InlineData("/some where/barnabas", "'/some where/barnabas'")]
    [InlineData("/build/barnabas.dll", "/build/barnabas")]
    public void Examples_begin_with_what_was_called(string program, string called) =>
        Assert.Equal(called, StartCommand.Called(program));

    [Fact]
    public void The_printed_configuration_has_the_overrides_and_each_key_once()
    {
        using StringWriter output = new();
        string[] overrides = ["num.partitions=7", "group.initial.rebalance.delay.ms=5", "a b:#= \\x\ny"];
        Assert.Equal(0, Print(overrides));
        PropertiesFile printed = PropertiesFile.Parse(output.ToString());
        Assert.Empty(printed.Repeated);
        Assert.All(overrides, text => Assert.Equal(text.Split('=')[1], printed.Entries[text.Split('=')[0]].Value));
        Assert.Equal("1", printed.Entries["node.id"].Value);
        Assert.Equal(2, Print(["num.partitions=many"]));

        int Print(string[] pairs) => StartCommand.Create()
            .Parse(["--print-config", .. pairs.SelectMany(static pair => (string[])["--override", pair])])
            .Invoke(new() { Output = output, Error = TextWriter.Null });
    }

    [Fact]
    public void Secured_data_stay_closed_after_the_certificate_was_moved_to_the_clients()
    {
        string data = Directory.CreateTempSubdirectory("secure").FullName;
        try
        {
            Assert.True(new SecureStart(data, isOn: true).TryPrepare([], TextWriter.Null));
            File.Delete(Path.Combine(data, "ca.pem"));
            Assert.False(new SecureStart(data, isOn: false).TryPrepare([], TextWriter.Null));
            File.Delete(Path.Combine(data, "jaas.conf"));
            Assert.True(new SecureStart(data, isOn: false).TryPrepare([], TextWriter.Null));
        }
        finally
        {
            Directory.Delete(data, recursive: true);
        }
    }

    [Fact]
    public void A_path_of_any_signs_comes_back_from_the_printed_configuration()
    {
        string path = Path.GetFullPath("/data/\u00e4\u20ac\\b");
        byte[] printed = System.Text.Encoding.UTF8.GetBytes(StartCommand.Properties(path, "localhost", 9092));
        Assert.Equal(path, PropertiesFile.Parse(printed).Entries["log.dirs"].Value);
    }
}
