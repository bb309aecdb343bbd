using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>Registers the endpoints and features of a controller, active or not (KIP-919).</summary>
public sealed class RegisterControllerCommand(ControllerRegistrationRequest request)
    : ControllerCommand<ControllerRegistrationRequest, ControllerRegistrationResponse>(request)
{
    public override ErrorCode Error => (ErrorCode)Response.ErrorCode;

    public override void Fail(ErrorCode error, string? message)
    {
        Response.ErrorCode = (short)error;
        Response.ErrorMessage = message;
    }

    internal override void Decide(ControllerStep step)
    {
        if (!step.Version.HasControllerRegistration)
        {
            throw new ControllerException(
                ErrorCode.UnsupportedVersion,
                "The current MetadataVersion is too old to support controller registrations.");
        }

        var record = new RegisterControllerRecord
        {
            ControllerId = Request.ControllerId,
            IncarnationId = Request.IncarnationId,
            ZkMigrationReady = Request.ZkMigrationReady,
        };
        foreach (ControllerRegistrationRequest.Listener listener in Request.Listeners)
        {
            record.EndPoints.Add(new RegisterControllerRecord.ControllerEndpoint
            {
                Name = listener.Name,
                Host = listener.Host,
                Port = listener.Port,
                SecurityProtocol = listener.SecurityProtocol,
            });
        }

        foreach (ControllerRegistrationRequest.Feature feature in Request.Features)
        {
            record.Features.Add(new RegisterControllerRecord.ControllerFeature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.MinSupportedVersion,
                MaxSupportedVersion = feature.MaxSupportedVersion,
            });
        }

        step.Add(record, 0);
    }
}
