using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.RuntimeDependencies;
using Amazon.SecurityToken;

namespace Barnabas.Tiering.S3;

/// <summary>Chooses the source of credentials.</summary>
internal static class S3Credentials
{
    private const string IdKey = "storage.aws.access.key.id";
    private const string SecretKey = "storage.aws.secret.access.key";
    private const string TokenKey = "storage.aws.session.token";
    private const string ProviderKey = "storage.aws.credentials.provider.class";
    private const string JavaPackage = "software.amazon.awssdk.auth.credentials.";

    public static IEnumerable<string> Keys => [IdKey, SecretKey, TokenKey, ProviderKey];

    /// <summary>Checks the settings. Only the returned function may do I/O.</summary>
    public static Func<AWSCredentials> Source(StoreSettings settings, string region)
    {
        string? provider = settings.Text(ProviderKey);
        if ((settings.Text(IdKey) ?? settings.Text(SecretKey) ?? settings.Text(TokenKey)) is not null)
        {
            (string id, string secret) = (settings.Required(IdKey), settings.Required(SecretKey));
            return provider is not null ? throw StoreSettings.Invalid(ProviderKey, "cannot be used with an access key")
                : settings.Text(TokenKey) is { } token ? () => new SessionAWSCredentials(id, secret, token)
                : () => new BasicAWSCredentials(id, secret);
        }

        // The SDK would load this client by reflection, which a native binary cannot do. A web identity is exchanged
        // without a signature.
        GlobalRuntimeDependencyRegistry.Instance.RegisterSecurityTokenServiceClient(_ =>
            new AmazonSecurityTokenServiceClient(
                new AnonymousAWSCredentials(), RegionEndpoint.GetBySystemName(region)));
        return provider switch
        {
            null or JavaPackage + "DefaultCredentialsProvider" =>
                static () => DefaultAWSCredentialsIdentityResolver.GetCredentials(),
            JavaPackage + "EnvironmentVariableCredentialsProvider" =>
                static () => new EnvironmentVariablesAWSCredentials(),
            JavaPackage + "WebIdentityTokenFileCredentialsProvider" =>
                AssumeRoleWithWebIdentityCredentials.FromEnvironmentVariables,
            _ => throw StoreSettings.Invalid(ProviderKey, $"does not support {provider}; omit it for the default"),
        };
    }
}
