namespace Barnabas.ZooKeeper.Tests;

public class ZooKeeperAddressTests
{
    [Theory]
    [InlineData("a", "a:2181")]
    [InlineData("a:1, b:2,/kafka/one", "a:1,b:2/kafka/one")]
    [InlineData("[::1]:5,[::2]/", "[::1]:5,[::2]:2181")]
    public void Servers_and_chroot_are_read(string text, string expected) =>
        Assert.Equal(expected, ZooKeeperAddress.Parse(text).ToString());

    [Theory]
    [InlineData("10.0.0.1:2181/kafka", true)]
    [InlineData("[::1]", true)]
    [InlineData("localhost", true)]
    [InlineData("zookeeper", false)]
    [InlineData("10.0.0.1,10.0.0.2", false)]
    public void A_host_name_may_stand_for_several_servers(string text, bool isSingle) =>
        Assert.Equal(isSingle, ZooKeeperAddress.Parse(text).IsSingleServer);

    [Theory]
    [InlineData("", "names no server")]
    [InlineData("/kafka", "names no server")]
    [InlineData("a:0", "no port")]
    [InlineData("a:x", "no port")]
    [InlineData(":2181", "no valid host")]
    [InlineData("a:1 b:2", "no valid host")]
    [InlineData("a:1/kafka/", "not a valid path")]
    [InlineData("a:1/kafka,b:2/kafka", "once, after the last server")]
    public void Mistakes_are_named(string text, string reason) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => ZooKeeperAddress.Parse(text)).Message);
}
