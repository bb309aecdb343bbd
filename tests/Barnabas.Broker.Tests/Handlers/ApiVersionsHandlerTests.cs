using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

public sealed class ApiVersionsHandlerTests
{
    private readonly ApiVersionsHandler _handler;
    private short _kraftVersion;

    public ApiVersionsHandlerTests() => _handler = new ApiVersionsHandler(
        new ClusterView("cluster", new BrokerId(1), [.. Feature.SupportedByThisSoftware()]),
        new RequestDispatcher(authorizer: null),
        () => _kraftVersion);

    [Theory]
    [InlineData(3, false)]
    [InlineData(4, true)]
    public void Features_that_may_be_off_are_told_from_version_4_on(short version, bool isTold)
    {
        ApiVersionsResponse response = _handler.Describe(version);

        Assert.Contains(response.SupportedFeatures, static f => f.Name == "metadata.version" && f.MinVersion > 0);
        Assert.Equal(isTold, response.SupportedFeatures.Exists(static f => f.Name == "kraft.version"));
        Assert.Equal(isTold, response.SupportedFeatures.Exists(static f => f.MinVersion == 0));
    }

    [Fact]
    public void The_level_of_the_quorum_is_a_finalized_feature_if_it_has_one()
    {
        Assert.DoesNotContain(_handler.Describe(4).FinalizedFeatures, static f => f.Name == "kraft.version");

        _kraftVersion = 1;

        ApiVersionsResponse.FinalizedFeatureKey feature =
            Assert.Single(_handler.Describe(4).FinalizedFeatures, static f => f.Name == "kraft.version");
        Assert.Equal((1, 1), (feature.MinVersionLevel, feature.MaxVersionLevel));
    }
}
