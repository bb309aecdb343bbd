using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Protocol;

/// <summary>A response.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IResponse : IApiMessage
{
    /// <summary>Passes on each error code in the response, at any depth, also those that are None.</summary>
    void ForEachErrorCode(Action<ErrorCode> action);
}
