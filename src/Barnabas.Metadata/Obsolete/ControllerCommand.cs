using Barnabas.Protocol;

namespace Barnabas.Metadata;

public abstract partial class ControllerCommand
{
    [Obsolete("Use ResponseMessage.")]
    public virtual IApiMessage Answer => ResponseMessage;
}
