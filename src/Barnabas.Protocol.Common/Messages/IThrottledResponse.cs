using System.ComponentModel;

namespace Barnabas.Protocol;

/// <summary>A response that tells the client how long it is throttled because of its quotas.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IThrottledResponse : IApiMessage
{
    /// <summary>0 if it has used no more than its quotas.</summary>
    int ThrottleTimeMs { get; set; }
}
