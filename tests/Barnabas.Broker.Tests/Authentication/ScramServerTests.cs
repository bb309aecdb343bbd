using System.Text;
using Barnabas.Configuration;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

public sealed class ScramServerTests
{
    private readonly ScramAccounts _accounts = new(
        static () => MetadataImage.Empty,
        new TokenIssuer(ConfigValues.Defaults),
        TimeProvider.System,
        new SystemEntropy());

    [Theory]
    [InlineData("n,,n=a,r=1", true)]
    [InlineData("n,a=a,n=a,r=1,x=1=2,tokenauth=false", true)]
    [InlineData("n,,n=\u00e4,r=1", true)]
    [InlineData("y,,n=a,r=1", false)]
    [InlineData("n,a=,n=a,r=1", false)]
    [InlineData("n,,n=a,r=1,junk", false)]
    [InlineData("n,,n=a,r=1,x=", false)]
    [InlineData("n,,n=a,r=1,tokenauth=false,tokenauth=true", false)]
    [InlineData("n,,n=a,r=1,x=1,y=1,x=2", false)]
    [InlineData("n,,n=a,r=1,n=b", true)]
    public void The_first_message_must_be_well_formed(string message, bool isValid)
    {
        ScramServer server = new(ScramAlgorithm.Sha256, _accounts, "server");
        Assert.Equal(isValid, server.Evaluate(Encoding.UTF8.GetBytes(message)).Failure is null);
    }

    /// <summary>A client would give up after SASL_AUTHENTICATION_FAILED.</summary>
    [Fact]
    public void A_login_that_began_without_metadata_can_be_retried()
    {
        MetadataImage image = MetadataImage.Empty;
        ScramAccounts accounts =
            new(() => image, new TokenIssuer(ConfigValues.Defaults), TimeProvider.System, new SystemEntropy());
        ScramServer server = new(ScramAlgorithm.Sha256, accounts, "server");
        Assert.Null(server.Evaluate("n,,n=a,r=1"u8.ToArray()).Failure);
        MetadataDelta delta = new(image);
        delta.Replay(new FeatureLevelRecord { Name = MetadataVersion.FeatureName, FeatureLevel = 20 }, offset: 0);
        image = delta.Apply(offset: 0, epoch: 0, timestampMs: -1);

        Assert.True(server.Evaluate("c=biws,r=1server,p=AAAA"u8.ToArray()).Failure!.IsRetriable);
    }

    [Theory]
    [InlineData(4095, null)]
    [InlineData(4096, "a")]
    public void A_credential_with_too_few_iterations_names_no_user(int iterations, string? user)
    {
        UserScramCredentialRecord credential = new() { Name = "a", Iterations = iterations };
        Assert.Equal(user, _accounts.FindUser(ScramAlgorithm.Sha256, "a", credential).Principal?.Name);
    }
}
