using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>What ShareFetch and ShareAcknowledge have in common: decoding, and the first checks.</summary>
/// <param name="services">Created by the first valid request.</param>
internal abstract class ShareRequestHandler<TRequest>(GroupSupport support, Lazy<ShareServices> services)
    : RequestHandler
    where TRequest : class, IApiMessage, new()
{
    /// <summary>Larger requests are decoded and handled beside the reactor.</summary>
    private const int BytesOfTurnMax = 64 * 1024;

    /// <summary>As in Apache Kafka: a UUID as text.</summary>
    private const int MemberIdLengthMax = 36;

    public override AccessRule Access { get; } = AccessRule.InHandler(ReadGroup, ShareServices.ReadTopic);

    protected ShareServices Services => services.Value;

    private static Permission ReadGroup => Permission.Group(AccessOperation.Read);

    public override bool Handle(Request request, Span<byte> frame, int bodyStart)
    {
        if (!support.HasShareGroups && !request.IsLong)
        {
            request.Reply(Refusal(ErrorCode.UnsupportedVersion, "Share groups need the feature share.version."));
            return true;
        }

        if (frame.Length > BytesOfTurnMax && !request.IsLong)
        {
            Services.Delivery.Sessions.Watch(request.Connection);
            HandleInBulk(request, frame.Length, bodyStart);
            return true;
        }

        KafkaReader reader = new(frame[bodyStart..]);
        TRequest message = new();
        message.Read(ref reader, request.Version);
        if (reader.Failed)
        {
            return false;
        }

        (string? group, string? member) = SenderOf(message);
        if (string.IsNullOrEmpty(group))
        {
            request.Reply(Refusal(ErrorCode.InvalidRequest, "Invalid group id in the request."));
        }
        else if (!request.Allows(ReadGroup, group))
        {
            request.Reply(Refusal(ReadGroup.Error, DeniedItems.MessageOf((short)ReadGroup.Error)));
        }
        else if (member is not { Length: > 0 and <= MemberIdLengthMax })
        {
            request.Reply(Refusal(ErrorCode.InvalidRequest, "Invalid member id in the request."));
        }
        else
        {
            Handle(request, message, group, member);
        }

        return true;
    }

    protected abstract (string? Group, string? Member) SenderOf(TRequest message);

    /// <summary>The response with an error of the whole request.</summary>
    protected abstract IApiMessage Refusal(ErrorCode error, string? message);

    protected abstract void Handle(Request request, TRequest message, string group, string member);
}
