namespace Barnabas.Security.Tests;

public sealed class SecureSetupTests : IDisposable
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly string _folder = Directory.CreateTempSubdirectory("secure").FullName;

    private SecureSetup Setup => new(_folder);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void What_clients_have_stays_valid_when_the_certificate_is_renewed()
    {
        string password = Setup.Prepare([], Now);
        (string client, string node) = (File.ReadAllText(Setup.ClientFile), Read("node.pem"));
        Assert.Equal(password, Setup.Prepare(["localhost"], Now.AddDays(100)));
        Assert.Equal(node, Read("node.pem"));

        Setup.Prepare(["kafka.test"], Now);
        Assert.True(NodeKey().Certificate.MatchesHostname("kafka.test"));
        Assert.Equal(password, Setup.Prepare([], Now.AddYears(3)));
        Assert.True(NodeKey().Certificate.NotAfter > Now.AddYears(5));
        Assert.Equal(client, File.ReadAllText(Setup.ClientFile));
        Assert.Contains(password, client);
    }

    [Fact]
    public void Only_the_authority_is_readable_by_others()
    {
        string password = Setup.Prepare([], Now);
        Assert.DoesNotContain(Setup.NodeProperties, property => property.Value.Contains(password));
        Assert.All(Directory.GetFiles(_folder).Except([Setup.AuthorityFile]), static path => Assert.True(
            OperatingSystem.IsWindows()
            || File.GetUnixFileMode(path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite)));
    }

    [Fact]
    public void A_damaged_file_is_named_and_kept_and_a_deleted_one_is_replaced()
    {
        string password = Setup.Prepare([], Now);
        File.WriteAllText(Setup.UsersFile, "KafkaServer {");
        Assert.Contains(Setup.UsersFile, Assert.Throws<IOException>(() => Setup.Prepare([], Now)).Message);
        File.Delete(Setup.UsersFile);
        string next = Setup.Prepare([], Now);
        Assert.NotEqual(password, next);
        Assert.Contains(next, File.ReadAllText(Setup.KcatFile));
    }

    private string Read(string name) => File.ReadAllText(Path.Combine(_folder, name));

    private CertifiedKey NodeKey() => KeyStore.FromPem(Read("node.pem"), Read("node.pem"), null);
}
