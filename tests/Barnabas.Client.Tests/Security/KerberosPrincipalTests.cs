using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

public sealed class KerberosPrincipalTests : IKerberos, IDisposable
{
    private const string Variable = "KRB5CCNAME";
    private const string Jaas = "sasl.jaas.config";
    private const string Module = "com.sun.security.auth.module.Krb5LoginModule required";

    private readonly string? _before = Environment.GetEnvironmentVariable(Variable);
    private readonly string _cache = Path.GetTempFileName();
    private bool _isOutage;

    [Theory]
    [InlineData("app/host@TEST", true)]
    [InlineData("app/host", true)]
    [InlineData("app/host@OTHER", false)]
    [InlineData("app", false)]
    public void The_ticket_of_another_principal_is_refused(string principal, bool isAccepted)
    {
        // Version 4, a header of four bytes, the type of the name, and the number of its components.
        byte[] header = [5, 4, 0, 4, 0, 9, 0, 0, 0, 0, 0, 1, 0, 0, 0, 2];
        byte[] file = [.. header, .. Text("TEST"), .. Text("app"), .. Text("host")];
        TicketCacheCheck check = new(_cache, principal);
        for (int length = 0; length < file.Length; length++)
        {
            File.WriteAllBytes(_cache, file[..length]);
            check.Run();
        }

        File.WriteAllBytes(_cache, file);
        Exception? refusal = Record.Exception(check.Run);
        Assert.True(isAccepted ? refusal is null : refusal?.Message.Contains("that of app/host@TEST") == true);

        static byte[] Text(string text) => [0, 0, 0, (byte)text.Length, .. Encoding.UTF8.GetBytes(text)];
    }

    [Theory]
    [InlineData("FILE:/tickets", "")]
    [InlineData("/other", "ticketCache in sasl.jaas.config")]
    [InlineData("KEYRING:persistent:1", "principal in sasl.jaas.config,ticketCache in sasl.jaas.config")]
    public void What_cannot_be_checked_is_reported_as_ignored(string cache, string ignored)
    {
        Environment.SetEnvironmentVariable(Variable, cache);
        ClientOptions options = ClientOptions.From(Properties("principal=alice ticketCache=\"/tickets\""));
        // Windows keeps tickets in no file, so the principal can never be checked there.
        string[] always = OperatingSystem.IsWindows() ? [$"principal in {Jaas}"] : [];
        Assert.Equal(
            always.Union(ignored.Split(',', StringSplitOptions.RemoveEmptyEntries)), options.IgnoredProperties);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_library_of_the_program_gets_the_identity_of_the_properties(bool isOutage)
    {
        _isOutage = isOutage;
        Dictionary<string, string> properties = Properties("principal=alice keyTab=\"/a.keytab\" serviceName=s");
        SaslCredentials credentials = KerberosProperties.Take(properties, () => this)!;
        Assert.DoesNotContain(Jaas, properties.Keys);

        KafkaException refusal = await Assert.ThrowsAsync<KafkaException>(
            () => credentials.Begin("broker").BeginAsync(CancellationToken.None).AsTask());
        Assert.Contains("Kerberos: alice with /a.keytab to s/broker", refusal.Message);
        Assert.Equal(isOutage, refusal.IsRetriable);
        Assert.Equal(!isOutage, refusal.Message.Contains("does /a.keytab have the current key of alice?"));
    }

    [Fact]
    public void The_program_configures_the_library_even_if_no_identity_is_named()
    {
        Lazy<IKerberos> library = new(() => this);
        Assert.Null(KerberosProperties.Take(Properties("useTicketCache=true"), () => library.Value));
        Assert.True(library.IsValueCreated);
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(Variable, _before);
        File.Delete(_cache);
    }

    IKerberosContext IKerberos.Initiate(KerberosIdentity identity, string service, string host) =>
        throw new KerberosException($"{identity.Principal} with {identity.Keytab} to {service}/{host}", _isOutage);

    IKerberosContext IKerberos.Accept(KerberosIdentity identity) => throw new NotSupportedException();

    string IKerberos.FindDefaultRealm() => throw new NotSupportedException();

    void IKerberos.UseConfiguration(string path) => throw new NotSupportedException();

    private static Dictionary<string, string> Properties(string options) => new()
    {
        ["bootstrap.servers"] = "a:1",
        ["security.protocol"] = "SASL_SSL",
        [Jaas] = $"{Module} {options};",
    };
}
