using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>GetTelemetrySubscriptions (71): which metrics a client is to push, and how often (KIP-714).</summary>
internal sealed class GetTelemetrySubscriptionsHandler(ClientTelemetry telemetry, int bytesMax)
    : MessageHandler<GetTelemetrySubscriptionsRequest>
{
    /// <summary>The best first.</summary>
    private static readonly CompressionType[] Accepted =
    [
        CompressionType.Zstd, CompressionType.Lz4, CompressionType.Gzip, CompressionType.Snappy,
    ];

    public override ApiKey Api => ApiKey.GetTelemetrySubscriptions;

    protected override AccessRule<GetTelemetrySubscriptionsRequest> Requires => Nothing;

    protected override void Handle(Request request, GetTelemetrySubscriptionsRequest message)
    {
        Uuid id = message.ClientInstanceId.IsZero ? telemetry.NewInstanceId() : message.ClientInstanceId;
        MonotonicTime now = request.Workspace.Reactor.Now;
        request.Reply(telemetry.With(id, TelemetryClient.Of(request, id), instance =>
        {
            ErrorCode error = instance.OnSubscribe(now);
            return error != ErrorCode.None
                ? new GetTelemetrySubscriptionsResponse { ErrorCode = (short)error }
                : new GetTelemetrySubscriptionsResponse
                {
                    ClientInstanceId = id,
                    SubscriptionId = instance.SubscriptionId,
                    AcceptedCompressionTypes = [.. Accepted.Select(static type => (sbyte)type)],
                    PushIntervalMs = (int)instance.Interval.TotalMilliseconds,
                    TelemetryMaxBytes = bytesMax,
                    DeltaTemporality = true,
                    RequestedMetrics = [.. instance.Metrics],
                };
        }));
    }
}
