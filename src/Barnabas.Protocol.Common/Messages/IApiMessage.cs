using System.ComponentModel;

namespace Barnabas.Protocol;

/// <summary>A request or a response.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IApiMessage : IMessage
{
    ApiKey ApiKey { get; }
}
