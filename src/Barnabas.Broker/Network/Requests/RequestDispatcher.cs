using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// The handlers of a listener by API key, and the only way to them. They are fixed once the listener is open.
/// </summary>
/// <param name="authorizer">Null if the node has none: then everybody may do everything.</param>
internal sealed class RequestDispatcher(Authorizer? authorizer)
{
    private readonly RequestHandler?[] _byKey = new RequestHandler?[128];
    private readonly short[] _highestVersions = new short[128];

    /// <summary>The handlers in the order of their API keys, as advertised by ApiVersions.</summary>
    public IEnumerable<RequestHandler> Handlers
    {
        get
        {
            foreach (RequestHandler? handler in _byKey)
            {
                if (handler is not null)
                {
                    yield return handler;
                }
            }
        }
    }

    /// <summary>Closes a connection that asks for more than a controller or a super user's diagnosis.</summary>
    public bool IsRestricted { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public void Add(RequestHandler handler)
    {
        Invariant.That(_byKey[(int)handler.Api] is null);
        _byKey[(int)handler.Api] = handler;
        _highestVersions[(int)handler.Api] = handler.HighestVersion;
    }

    /// <summary>The highest version that is served of an API that has a handler.</summary>
    public short HighestVersionOf(ApiKey api) => _highestVersions[(int)api];

    /// <summary>Serves no more than these versions, and no API for which there is none.</summary>
    public void Limit(Func<ApiKey, short?> highestVersion)
    {
        foreach (RequestHandler handler in Handlers)
        {
            short? limit = highestVersion(handler.Api);
            _byKey[(int)handler.Api] = limit is null ? null : handler;
            _highestVersions[(int)handler.Api] = Math.Min(handler.HighestVersion, limit ?? -1);
        }
    }

    /// <summary>
    /// True if the API is supported in this version. ApiVersions is handled in every version, because clients send it
    /// to learn which versions are supported (KIP-35).
    /// </summary>
    public bool Serves(ApiKey api, short version) =>
        (uint)api < (uint)_byKey.Length
        && _byKey[(int)api] is { } handler
        && ((version >= handler.LowestVersion && version <= HighestVersionOf(api)) || api == ApiKey.ApiVersions);

    /// <summary>
    /// Every request passes here with its <see cref="Request.Context"/>, from a connection or out of an envelope. The
    /// caller has checked <see cref="Serves"/>. Parameters and result are those of <see cref="RequestHandler.Handle"/>.
    /// </summary>
    public bool Dispatch(Request request, Span<byte> frame, int bodyStart)
    {
        RequestHandler handler = _byKey[(int)request.Api.Key]!;
        request.Authorizer = authorizer;
        if ((IsRestricted && !PassesRestriction(request))
            || (authorizer is not null
                && !handler.Access.IsOpen
                && !authorizer.Admits(request.Requester(), request.Context.ListenerName)))
        {
            // Every client connects again, whereas an error of authorization would be final.
            request.Abort();
            return true;
        }

        return handler.Handle(request, frame, bodyStart);
    }

    private static bool PassesRestriction(Request request) => request.Api.Key switch
    {
        ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate => true,
        ApiKey.Metadata or ApiKey.DescribeCluster or ApiKey.DescribeConfigs or ApiKey.DescribeLogDirs =>
            request.Sees(Permission.Cluster(AccessOperation.ClusterAction), Permission.ClusterName),
        _ => request.Api.ClusterAction,
    };
}
