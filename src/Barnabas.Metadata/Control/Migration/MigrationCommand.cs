using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>A step of the migration from ZooKeeper. It runs on the node that makes it and is never sent.</summary>
public abstract class MigrationCommand() : ControllerCommand<UpdateFeaturesRequest, UpdateFeaturesResponse>(new())
{
    public override ErrorCode Error => (ErrorCode)Response.ErrorCode;

    public override void Fail(ErrorCode error, string? message)
    {
        Response.ErrorCode = (short)error;
        Response.ErrorMessage = message;
    }

    private protected static void RefuseIf(bool isWrong, string message)
    {
        if (isWrong)
        {
            throw new ControllerException(ErrorCode.InvalidRequest, message);
        }
    }
}
