namespace Barnabas.Client.Tests;

/// <summary>The Kerberos library finds the keytab of a client only by its environment variable.</summary>
public sealed class KeytabTests : IDisposable
{
    private const string Variable = "KRB5_CLIENT_KTNAME";

    private readonly string? _before = Environment.GetEnvironmentVariable(Variable);

    public void Dispose() => Environment.SetEnvironmentVariable(Variable, _before);

    [Theory]
    [InlineData(null, false)]
    [InlineData("/other.keytab", false)]
    [InlineData("/alice.keytab", true)]
    [InlineData("FILE:/alice.keytab", true)]
    public void A_keytab_that_would_not_be_used_is_refused(string? used, bool isAccepted)
    {
        Environment.SetEnvironmentVariable(Variable, used);
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = "a:1",
            ["security.protocol"] = "SASL_SSL",
            ["sasl.mechanism"] = "GSSAPI",
            ["sasl.kerberos.keytab"] = "/alice.keytab",
        };
        Exception? refusal = Record.Exception(() => ClientOptions.From(properties));
        Assert.Equal(isAccepted ? null : "sasl.kerberos.keytab", (refusal as ClientOptionException)?.Key);
    }
}
