namespace Barnabas.Client.Tests;

/// <summary>What lives as long as a client must not keep the context of the request that created it.</summary>
public sealed class CallerContextTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly AsyncLocal<string?> _request = new() { Value = "first" };
    private readonly TaskCompletionSource<string?> _seen = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Nothing listens on this port.
    private ProducerOptions Options => new()
    {
        BootstrapServers = ClosedPort.Address,
        BlockMax = TimeSpan.FromSeconds(1),
        ConnectionFailed = _ => _seen.TrySetResult(_request.Value),
    };

    [Fact]
    public async Task A_producer_does_not_keep_that_of_its_creator()
    {
        await using KafkaProducer<Null, string> producer = new(Options);
        Task<RecordMetadata> sending = producer.ProduceAsync("t", default, "tea");
        Assert.Null(await _seen.Task.WaitAsync(Patience));
        await Assert.ThrowsAsync<KafkaException>(() => sending);
        Assert.Equal("first", _request.Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_connection_does_not_keep_that_of_its_first_user(bool isSuppressed)
    {
        await using BrokerConnections connections = new(Options);
        Task<KafkaConnection> opening;
        using (isSuppressed ? ExecutionContext.SuppressFlow() : (AsyncFlowControl?)null)
        {
            opening = connections.GetAsync(
                -1, ConnectionPurpose.Data, new BrokerAddress("127.0.0.1", ClosedPort.Number), CancellationToken.None);
        }

        await Assert.ThrowsAsync<KafkaException>(() => opening);
        Assert.Null(await _seen.Task.WaitAsync(Patience));
    }
}
