using System.Collections.Immutable;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// ApiVersions (18): the APIs of this listener and the features of the cluster. Version 3 contains the client's
/// software (KIP-511), version 4 also shows features with a minimum level of 0, version 5 lets a client state which
/// cluster and node it expects (KIP-1242). An unknown later version is answered in version 0, so that the client can
/// choose another one. Other nodes state whom they expect in tagged fields, in every version from 3 on.
/// </summary>
/// <param name="kraftVersion">
/// The level of <c>kraft.version</c>: it is stored in the control records of the metadata log, not in the image.
/// </param>
internal sealed class ApiVersionsHandler(ClusterView cluster, RequestDispatcher dispatcher, Func<short> kraftVersion)
    : RequestHandler
{
    /// <summary>
    /// librdkafka decides from the presence of Produce 0 whether compression can be used (KAFKA-18659), so 0 to 2 are
    /// advertised although they are refused.
    /// </summary>
    private const short LowestProduceVersionShown = 0;

    private static readonly System.Buffers.SearchValues<char> SoftwareCharacters =
        System.Buffers.SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.");

    /// <summary>Reports nodes of other clusters; null if nobody is interested.</summary>
    public RefusedPeers? Refused { get; init; }

    public override ApiKey Api => ApiKey.ApiVersions;

    public override AccessRule Access => AccessRule.Open;

    public override bool Handle(Request request, Span<byte> frame, int bodyStart)
    {
        if (request.Version < LowestVersion || request.Version > dispatcher.HighestVersionOf(Api))
        {
            RefuseVersion(request);
            return true;
        }

        KafkaReader reader = new(frame[bodyStart..]);
        ApiVersionsRequest message = new();
        message.Read(ref reader, request.Version);
        if (reader.Failed)
        {
            return false;
        }

        if (message.IsPing)
        {
            request.Reply(new ApiVersionsResponse());
            return true;
        }

        if (request.Version >= 3)
        {
            if (!IsSoftwareText(message.ClientSoftwareName) || !IsSoftwareText(message.ClientSoftwareVersion))
            {
                request.Reply(new ApiVersionsResponse { ErrorCode = (short)ErrorCode.InvalidRequest });
                return true;
            }

            request.Connection.ClientSoftware = $"{message.ClientSoftwareName}/{message.ClientSoftwareVersion}";
        }

        ApiVersionsResponse response = ExpectsOther(message)
            ? new ApiVersionsResponse { ErrorCode = (short)ErrorCode.RebootstrapRequired }
            : Describe(request.Version);
        response.Identity = (sbyte)Compare(message);
        request.Reply(response);
        return true;
    }

    /// <summary>Letters and digits, with dashes and dots only between them.</summary>
    internal static bool IsSoftwareText(string text) =>
        text.Length > 0
        && char.IsAsciiLetterOrDigit(text[0])
        && char.IsAsciiLetterOrDigit(text[^1])
        && !text.AsSpan().ContainsAnyExcept(SoftwareCharacters);

    private bool ExpectsOther(ApiVersionsRequest message) =>
        (message.ClusterId is { } clusterId && clusterId != cluster.ClusterId)
        || (message.NodeId >= 0 && message.NodeId != cluster.Self.Value);

    private PeerIdentity Compare(ApiVersionsRequest message)
    {
        if (message.ExpectedClusterId is { } expected && expected != cluster.ClusterId)
        {
            Refused?.OnOtherCluster(expected, cluster.ClusterId);
            return PeerIdentity.OtherCluster;
        }

        return message is { ExpectedClusterId: null, ExpectedNodeId: < 0 } ? PeerIdentity.Unknown
            : message.ExpectedNodeId < 0 || message.ExpectedNodeId == cluster.Self.Value ? PeerIdentity.Expected
            : PeerIdentity.OtherNode;
    }

    private void RefuseVersion(Request request)
    {
        ApiVersionsResponse response = new() { ErrorCode = (short)ErrorCode.UnsupportedVersion };
        response.ApiKeys.Add(new ApiVersionsResponse.ApiVersion
        {
            ApiKey = (short)ApiKey.ApiVersions,
            MinVersion = LowestVersion,
            MaxVersion = dispatcher.HighestVersionOf(Api),
        });
        request.ReplyAs(response, version: 0);
    }

    internal ApiVersionsResponse Describe(short version)
    {
        ApiVersionsResponse response = new();
        foreach (RequestHandler handler in dispatcher.Handlers)
        {
            response.ApiKeys.Add(new ApiVersionsResponse.ApiVersion
            {
                ApiKey = (short)handler.Api,
                MinVersion = handler.Api == ApiKey.Produce ? LowestProduceVersionShown : handler.LowestVersion,
                MaxVersion = dispatcher.HighestVersionOf(handler.Api),
            });
        }

        foreach ((string name, VersionRange range) in cluster.SupportedFeatures)
        {
            // Clients before version 4 fail on a minimum level of 0 (KAFKA-17492).
            if (version < 4 && range.Min == 0)
            {
                continue;
            }

            response.SupportedFeatures.Add(new ApiVersionsResponse.SupportedFeatureKey
            {
                Name = name,
                MinVersion = range.Min,
                MaxVersion = range.Max,
            });
        }

        // With ZooKeeper there are no features, and the version in the image is not one.
        MetadataImage image = cluster.SupportedFeatures.Count > 0 ? cluster.Image : MetadataImage.Empty;
        response.FinalizedFeaturesEpoch = image.Offset;
        foreach ((string name, short level) in FinalizedFeatures(image))
        {
            response.FinalizedFeatures.Add(new ApiVersionsResponse.FinalizedFeatureKey
            {
                Name = name,
                MinVersionLevel = level,
                MaxVersionLevel = level,
            });
        }

        return response;
    }

    private ImmutableSortedDictionary<string, short> FinalizedFeatures(MetadataImage image)
    {
        ImmutableSortedDictionary<string, short> features = image.Version is { } version
            ? image.Features.SetItem(MetadataVersion.FeatureName, version.Level)
            : image.Features;
        return kraftVersion() is > 0 and var level ? features.SetItem(Feature.KRaftVersionName, level) : features;
    }
}
