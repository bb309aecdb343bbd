using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Barnabas.Configuration;
using Barnabas.Host;
using Microsoft.Extensions.Logging.Abstractions;

namespace Barnabas.Cli.Tests;

/// <summary><c>storage info</c> beside the start of a node in this process.</summary>
public sealed class StorageInfoTests : IDisposable
{
    private const string Sasl = "listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT\n";
    private const string Tls = "listener.security.protocol.map=CLIENTS:SSL,CONTROLLER:PLAINTEXT\n";

    private const string OwnModule =
        "sasl.enabled.mechanisms=PLAIN\nlistener.name.clients.plain.sasl.jaas.config=com.example.Ldap required;\n";

    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("barnabas-info-").FullName;
    private readonly int _port = TestPorts.Take(2);

    public StorageInfoTests()
    {
        Configure("");
        Assert.Equal(0, Storage("format", "-t", "MkU3OEVBNTcwNTJENDM2Qg").ExitCode);
    }

    private string Properties => Path.Combine(_folder, "server.properties");

    private string Data => Path.Combine(_folder, "data");

    [Theory]
    [InlineData(Sasl + OwnModule, "com.example.Ldap")]
    [InlineData(Sasl + "sasl.enabled.mechanisms=OAUTHBEARER", "jwks")]
    [InlineData(Tls + "ssl.keystore.location={0}/none.p12\nssl.keystore.password=secret", "none.p12")]
    [InlineData(Tls + "ssl.keystore.location={0}/keys.p12\nssl.keystore.password=wrong", "password")]
    [InlineData("node.id=2\ncontroller.quorum.voters=2@127.0.0.1:{1}", "belongs to node 1")]
    [InlineData("listeners=CLIENTS://127.0.0.1:0,CONTROLLER://192.0.2.1:{1}", "cannot listen on 192.0.2.1")]
    public void It_reports_what_the_start_refuses_in_the_same_words(string lines, string cause)
    {
        using ECDsa key = ECDsa.Create();
        using X509Certificate2 certificate = new CertificateRequest(
            "CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        File.WriteAllBytes(
            Path.Combine(_folder, "keys.p12"),
            certificate.Export(X509ContentType.Pkcs12, "secret"));
        Configure(lines.Replace("{0}", _folder, StringComparison.Ordinal)
            .Replace("{1}", $"{_port + 1}", StringComparison.Ordinal));
        AssertBothRefuse(cause);
    }

    [Fact]
    public void It_reports_a_metrics_listener_on_the_port_of_another_one()
    {
        Configure($"barnabas.metrics.listener=127.0.0.1:{_port + 1}");
        ToolResult info = Storage("info");
        Assert.Equal(1, info.ExitCode);
        Assert.Contains("barnabas.metrics.listener has its port", info.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void It_lists_the_problems_of_settings_and_directories_together()
    {
        Configure($"{Sasl}{OwnModule}node.id=2\ncontroller.quorum.voters=2@127.0.0.1:{_port + 1}");
        string output = Storage("info").Output;
        Assert.Contains("com.example.Ldap", output, StringComparison.Ordinal);
        Assert.Contains("belongs to node 1", output, StringComparison.Ordinal);
    }

    [Fact]
    public void It_works_beside_a_running_node_changes_nothing_and_finds_a_lost_metadata_log()
    {
        Start(() => Assert.Equal(0, Storage("info").ExitCode));
        string segment = Directory.GetFiles(Data, "*.log", SearchOption.AllDirectories).Single();

        // A start would remove the marker, cut off this incomplete batch and rebuild the indexes.
        File.Delete(Path.Combine(Data, ".kafka_cleanshutdown"));
        File.AppendAllBytes(segment, new byte[30]);
        string[] before = Files();
        ToolResult info = Storage("info");
        Assert.True(info.ExitCode == 0, info.Output);
        Assert.Equal(before, Files());

        Directory.Delete(Path.GetDirectoryName(segment)!, recursive: true);
        AssertBothRefuse("which this node has applied");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void AssertBothRefuse(string cause)
    {
        string[] before = Files();
        ToolResult info = Storage("info");
        Assert.Equal(before, Files());
        Assert.Equal(1, info.ExitCode);
        string problem = info.Output.Split("Found problem:\n")[1].Trim();
        Assert.Contains(cause, problem, StringComparison.Ordinal);
        Assert.EndsWith(
            problem, Assert.Throws<NodeOpenException>(() => Start(static () => { })).Message, StringComparison.Ordinal);
    }

    private string[] Files() =>
    [
        .. Directory.GetFileSystemEntries(Data, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(static path => $"{path} {File.GetLastWriteTimeUtc(path).Ticks} "
                + (File.Exists(path) ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))) : "")),
    ];

    private void Start(Action whileRunning)
    {
        using MetricRegistry metrics = new();
        Node node = new(
            NodeConfiguration.Parse(PropertiesFile.Parse(File.ReadAllText(Properties))).Configuration!,
            NullLoggerFactory.Instance,
            metrics);
        try
        {
            Assert.True(node.Open(new TaskCompletionSource().Task));
            whileRunning();
        }
        finally
        {
            node.Close(CloseTimeout);
        }
    }

    private ToolResult Storage(params string[] arguments)
    {
        using StringWriter output = new();
        int exitCode = StorageCommand.Create().Parse([.. arguments, "-c", Properties])
            .Invoke(new() { Output = output, Error = output, EnableDefaultExceptionHandler = false });
        return new ToolResult(exitCode, output.ToString(), "");
    }

    private void Configure(string lines) => File.WriteAllText(Properties, $"""
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@127.0.0.1:{_port + 1}
        controller.listener.names=CONTROLLER
        listeners=CLIENTS://127.0.0.1:{_port},CONTROLLER://127.0.0.1:{_port + 1}
        inter.broker.listener.name=CLIENTS
        listener.security.protocol.map=CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT
        log.dirs={Data}
        {lines}
        """);
}
