using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>What the requests of an API require. Every handler declares it (I-98).</summary>
internal class AccessRule(params Permission[] permissions)
{
    /// <summary>Everybody who can connect may send the request.</summary>
    public static AccessRule Open { get; } = new();

    /// <summary>All that a request may be checked for. Which ones it needs depends on its content.</summary>
    public IReadOnlyList<Permission> Permissions => permissions;

    public bool IsOpen => permissions.Length == 0;

    /// <summary>The handler makes these checks itself, with the methods of <see cref="RequestAccess"/>.</summary>
    public static AccessRule InHandler(params Permission[] permissions) => new(permissions);
}
