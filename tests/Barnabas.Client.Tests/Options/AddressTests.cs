namespace Barnabas.Client.Tests;

public sealed class AddressTests
{
    [Theory]
    [InlineData("plaintext://127.0.0.1:32768/", "127.0.0.1", 32768)]
    [InlineData("SASL_SSL://kafka.example:9093", "kafka.example", 9093)]
    [InlineData("plaintext://kafka/", "kafka", 9092)]
    [InlineData("localhost", "localhost", 9092)]
    [InlineData(" kafka_1 ", "kafka_1", 9092)]
    [InlineData("10.0.0.7", "10.0.0.7", 9092)]
    [InlineData("[::1]", "::1", 9092)]
    [InlineData("::1", "::1", 9092)]
    [InlineData("::1:9093", "::1", 9093)]
    [InlineData("plaintext://[::1]:9093/", "::1", 9093)]
    public void What_users_write_is_read(string text, string host, int port) =>
        Assert.Equal(new BrokerAddress(host, port), BrokerAddress.Parse(text));

    [Theory]
    [InlineData("")]
    [InlineData("9092")]
    [InlineData(":9092")]
    [InlineData("kafka:")]
    [InlineData("kafka:65536")]
    [InlineData("kafka 9092")]
    [InlineData("plaintext://")]
    [InlineData("kafka:9092/chroot")]
    public void The_rest_is_refused(string text) =>
        Assert.Equal(text, Assert.Throws<ClientOptionException>(() => BrokerAddress.Parse(text)).Value);
}
