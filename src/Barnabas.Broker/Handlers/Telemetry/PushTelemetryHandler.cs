using System.Buffers;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// PushTelemetry (72): receives the metrics of a client and forwards them, with the attributes of the client (KIP-714).
/// </summary>
internal sealed class PushTelemetryHandler(
    ClientTelemetry telemetry,
    ITelemetryReceiver receiver,
    CompressionCodecs codecs,
    int bytesMax,
    IMailbox blocking) : MessageHandler<PushTelemetryRequest>
{
    /// <summary>
    /// The maximum size of metrics with the client's attributes, as a multiple of that without. Java clients put each
    /// metric into a resource of its own, which makes them three times as large.
    /// </summary>
    private const long GrowthMax = 16;

    public override ApiKey Api => ApiKey.PushTelemetry;

    protected override AccessRule<PushTelemetryRequest> Requires => Nothing;

    protected override void Handle(Request request, PushTelemetryRequest message)
    {
        CompressionType type = (CompressionType)message.CompressionType;
        ICompressionCodec? codec = codecs.Find(type);
        MonotonicTime now = request.Workspace.Reactor.Now;
        TelemetryClient client = TelemetryClient.Of(request, message.ClientInstanceId);
        ErrorCode error = message.ClientInstanceId.IsZero
            ? ErrorCode.InvalidRequest
            : telemetry.With(message.ClientInstanceId, client, instance => instance.OnPush(
                message.SubscriptionId,
                message.Terminating,
                isKnownCodec: type == CompressionType.None || codec is not null,
                isTooLarge: message.Metrics.Length > bytesMax,
                now));
        if (error != ErrorCode.None || message.Metrics.Length == 0)
        {
            request.Reply(new PushTelemetryResponse { ErrorCode = (short)error });
            return;
        }

        // The frame belongs to the connection again when this method returns.
        blocking.Post(new Unpacking(this, request, codec, client, message.Metrics.ToArray()));
    }

    private ErrorCode Unpack(ICompressionCodec? codec, TelemetryClient client, byte[] metrics)
    {
        try
        {
            ReadOnlySpan<byte> plain = metrics;
            if (codec is not null)
            {
                ArrayBufferWriter<byte> output = new();
                codec.Decompress(metrics, output, bytesMax);
                plain = output.WrittenSpan;
            }

            ErrorCode error = OtlpResource.Add(plain, client.Properties, GrowthMax * bytesMax, out byte[] labelled);
            if (error == ErrorCode.None)
            {
                receiver.Take(labelled);
            }

            return error;
        }
        catch (CompressionException failure)
        {
            return failure.LimitExceeded ? ErrorCode.TelemetryTooLarge : ErrorCode.InvalidRecord;
        }
    }

    private sealed class Unpacking(
        PushTelemetryHandler handler, Request request, ICompressionCodec? codec, TelemetryClient client, byte[] metrics)
        : WorkItem
    {
        public override void Run() => request.Reply(
            new PushTelemetryResponse { ErrorCode = (short)handler.Unpack(codec, client, metrics) });
    }
}
