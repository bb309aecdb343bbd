using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>Metrics that clients push (KIP-714).</summary>
public sealed class TelemetryTests : IDisposable
{
    /// <summary>A <c>MetricsData</c> with one <c>ResourceMetrics</c>, whose schema URL is "x".</summary>
    private static readonly byte[] Metrics = [0x0A, 3, 0x1A, 1, (byte)'x'];

    private readonly Receiver _receiver = new();
    private readonly TestNode _node;
    private readonly RawConnection _connection;

    public TelemetryTests()
    {
        _node = TestNode.Start("telemetry.max.bytes=1000", telemetry: _receiver);
        _connection = _node.Connect();
    }

    public void Dispose()
    {
        _connection.Dispose();
        Assert.Empty(_node.Faults);
        _node.Dispose();
    }

    [Fact]
    public void A_client_pushes_what_its_subscription_asks_for()
    {
        Assert.Equal(ErrorCode.None, Subscribe("mine", ("metrics", "org.apache,x"), ("match", "client_id=te.*")));
        Assert.Equal(ErrorCode.None, Subscribe("other", ("metrics", "*"), ("match", "client_id=other")));
        GetTelemetrySubscriptionsResponse asked = Ask(Uuid.Zero);
        Assert.Equal(ErrorCode.None, (ErrorCode)asked.ErrorCode);
        Assert.Equal(["org.apache", "x"], asked.RequestedMetrics);
        Assert.Equal(300_000, asked.PushIntervalMs);
        Assert.Equal(1000, asked.TelemetryMaxBytes);

        Assert.Equal(ErrorCode.None, Push(asked, Metrics));

        byte[] taken = Assert.Single(_receiver.Taken);
        string text = Encoding.Latin1.GetString(taken);
        Assert.Contains("client_id", text);
        Assert.Contains(asked.ClientInstanceId.ToString(), text);
        // The length of the whole, in two bytes of seven bits.
        Assert.Equal(taken.Length - 3, (taken[1] & 0x7F) | (taken[2] << 7));
    }

    [Fact]
    public void What_comes_too_soon_or_too_large_or_for_another_subscription_is_refused()
    {
        GetTelemetrySubscriptionsResponse asked = Ask(Uuid.Zero);
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, (ErrorCode)Ask(asked.ClientInstanceId).ErrorCode);
        Assert.Equal(ErrorCode.None, Push(asked, Metrics));
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, Push(asked, Metrics));

        asked = Ask(Uuid.Zero);
        Assert.Equal(ErrorCode.TelemetryTooLarge, Push(asked, new byte[1001]));
        asked = Ask(Uuid.Zero);
        Assert.Equal(ErrorCode.InvalidRecord, Push(asked, [0x0A, 100]));
        asked = Ask(Uuid.Zero);
        asked.SubscriptionId++;
        Assert.Equal(ErrorCode.UnknownSubscriptionId, Push(asked, Metrics));
        // It may ask at once what the right one is.
        Assert.Equal(ErrorCode.None, (ErrorCode)Ask(asked.ClientInstanceId).ErrorCode);
    }

    [Fact]
    public void Compressed_metrics_are_expanded_up_to_the_limit()
    {
        foreach (CompressionType type in (CompressionType[])[CompressionType.Zstd, CompressionType.Gzip])
        {
            ICompressionCodec codec = NativeCodecs.Create().Find(type)!;
            Assert.Equal(ErrorCode.None, Push(Ask(Uuid.Zero), Compress(codec, Metrics), type));
            Assert.Equal(ErrorCode.TelemetryTooLarge, Push(Ask(Uuid.Zero), Compress(codec, new byte[100_000]), type));
        }

        Assert.Equal(2, _receiver.Taken.Count);
    }

    /// <summary>Each empty resource gets all attributes of the client.</summary>
    [Fact]
    public void Many_empty_resources_are_too_large()
    {
        byte[] empty = [.. Enumerable.Repeat((byte[])[0x0A, 0], 500).SelectMany(static resource => resource)];
        Assert.Equal(ErrorCode.TelemetryTooLarge, Push(Ask(Uuid.Zero), empty));
        Assert.Equal(ErrorCode.None, Push(Ask(Uuid.Zero), empty[..20]));
        Assert.Single(_receiver.Taken);
    }

    [Fact]
    public void A_subscription_that_makes_no_sense_is_refused()
    {
        Assert.Equal(ErrorCode.InvalidConfig, Subscribe("s", ("interval.ms", "99")));
        Assert.Equal(ErrorCode.InvalidConfig, Subscribe("s", ("match", "client_id=(")));
        Assert.Equal(ErrorCode.InvalidConfig, Subscribe("s", ("match", "shoe_size=4")));
        Assert.Equal(ErrorCode.InvalidConfig, Subscribe("s", ("colour", "red")));
    }

    private static byte[] Compress(ICompressionCodec codec, byte[] bytes)
    {
        ArrayBufferWriter<byte> output = new();
        codec.Compress(bytes, output);
        return output.WrittenSpan.ToArray();
    }

    private GetTelemetrySubscriptionsResponse Ask(Uuid id) => _connection.Ask<GetTelemetrySubscriptionsResponse>(
        new GetTelemetrySubscriptionsRequest { ClientInstanceId = id }, 0);

    private ErrorCode Push(
        GetTelemetrySubscriptionsResponse asked, byte[] metrics, CompressionType type = CompressionType.None) =>
        (ErrorCode)_connection.Ask<PushTelemetryResponse>(
            new PushTelemetryRequest
            {
                ClientInstanceId = asked.ClientInstanceId,
                SubscriptionId = asked.SubscriptionId,
                CompressionType = (sbyte)type,
                Metrics = metrics,
            },
            0).ErrorCode;

    private ErrorCode Subscribe(string name, params (string Key, string Value)[] configs)
    {
        const sbyte ClientMetrics = 16;
        IncrementalAlterConfigsRequest.AlterConfigsResource resource = new()
        {
            ResourceType = ClientMetrics,
            ResourceName = name,
        };
        resource.Configs.AddRange(configs.Select(static config =>
            new IncrementalAlterConfigsRequest.AlterableConfig { Name = config.Key, Value = config.Value }));
        return (ErrorCode)_connection.Ask<IncrementalAlterConfigsResponse>(
            new IncrementalAlterConfigsRequest { Resources = [resource] }, 1).Responses[0].ErrorCode;
    }

    private sealed class Receiver : ITelemetryReceiver
    {
        public ConcurrentQueue<byte[]> Taken { get; } = new();

        public void Take(ReadOnlyMemory<byte> metrics) => Taken.Enqueue(metrics.ToArray());
    }
}
