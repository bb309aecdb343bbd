using System.Diagnostics;

namespace Barnabas.Client.Tests;

/// <summary>
/// GSSAPI towards Apache Kafka. The Kerberos library reads its environment when a process starts, so the client is the
/// command line of this checkout.
/// </summary>
[Trait("Category", "Peer")]
[Trait("Suite", "Interop")]
public sealed class KerberosTests(KerberosBroker broker) : IClassFixture<KerberosBroker>
{
    [KerberosFact]
    public async Task A_ticket_opens_the_door_to_a_broker()
    {
        (int exit, string output) = await ListTopicsAsync(broker.Environment);
        Assert.True(exit == 0, output);
        (exit, output) = await ListTopicsAsync(new Dictionary<string, string>(broker.Environment)
        {
            ["KRB5_CLIENT_KTNAME"] = "/absent",
            ["KRB5CCNAME"] = "/absent",
        });
        Assert.NotEqual(0, exit);
        Assert.Contains("kinit", output, StringComparison.Ordinal);
    }

    private async Task<(int Exit, string Output)> ListTopicsAsync(IReadOnlyDictionary<string, string> environment)
    {
        string properties = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(properties, """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=GSSAPI
                sasl.kerberos.service.name=kafka
                """);
            ProcessStartInfo start = PeerBroker.OwnNode(
                "topics", "--list", "--bootstrap-server", broker.Address, "--command-config", properties);
            foreach ((string name, string value) in environment)
            {
                start.Environment[name] = value;
            }

            using Process process = Process.Start(start)!;
            Task<string> output = process.StandardOutput.ReadToEndAsync();
            string errors = await process.StandardError.ReadToEndAsync();
            await process.WaitForExitAsync();
            return (process.ExitCode, await output + errors);
        }
        finally
        {
            File.Delete(properties);
        }
    }
}
