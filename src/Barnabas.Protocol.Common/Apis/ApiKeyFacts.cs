using System.ComponentModel;

namespace Barnabas.Protocol;

/// <summary>
/// The properties of an API key according to its schema. Which versions a node advertises is decided elsewhere.
/// </summary>
/// <param name="HighestVersion">The latest version, stable or not.</param>
/// <param name="HighestStableVersion">The latest version that is served unless unstable ones are enabled.</param>
/// <param name="ClusterAction">
/// Whether it requires the right to act on the cluster, as for requests between brokers.
/// </param>
/// <param name="Forwardable">Whether a broker forwards it to the active controller.</param>
/// <param name="Retired">True for the four keys of the ZooKeeper era, which no node of a KRaft cluster serves.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ApiKeyFacts(
    ApiKey Key,
    string Name,
    short LowestVersion,
    short HighestVersion,
    short HighestStableVersion,
    short FirstFlexibleRequestVersion,
    short FirstFlexibleResponseVersion,
    ApiListeners Listeners,
    bool ClusterAction,
    bool Forwardable,
    bool Retired)
{
    public bool Supports(short version) => version >= LowestVersion && version <= HighestVersion;

    /// <summary>The version of <see cref="RequestHeader"/> before a request of this version.</summary>
    public short RequestHeaderVersion(short version)
    {
        // ControlledShutdown 0 is older than the client id in request headers.
        if (Key == ApiKey.ControlledShutdown && version == 0)
        {
            return 0;
        }

        return version >= FirstFlexibleRequestVersion ? (short)2 : (short)1;
    }

    /// <summary>The version of the header before a response of this version.</summary>
    public short ResponseHeaderVersion(short version)
    {
        // KIP-511: a client must be able to read the response even if it sent a version that is not supported here.
        if (Key == ApiKey.ApiVersions)
        {
            return 0;
        }

        return version >= FirstFlexibleResponseVersion ? (short)1 : (short)0;
    }
}
