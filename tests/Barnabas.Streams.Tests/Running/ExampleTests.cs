using System.Diagnostics;

namespace Barnabas.Streams.Tests;

/// <summary>The examples of the README, each by its command, with the output that it promises.</summary>
[Trait("Category", "Peer")]
[Trait("Suite", "Faults")]
public sealed class ExampleTests(TestCluster cluster) : IClassFixture<TestCluster>, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("streams-example");

    [PeerFact]
    public async Task Accounts_have_their_balances_again_after_a_restart() => Assert.Equal(
        ["In the first run: ada 105, bob 75", "In the second run: ada 105, bob 75"], await RunAsync("accounts"));

    [PeerFact]
    public async Task An_audit_trail_has_each_change_of_a_price()
    {
        string[] trail = await RunAsync("audit");
        Assert.Equal(
            ["milk: max changed nothing to 120", "milk: eve changed 120 to 150"],
            trail.Where(static line => line.StartsWith("milk")));
        Assert.Equal(
            ["tea: eve changed nothing to 300", "tea: max changed 300 to 280"],
            trail.Where(static line => line.StartsWith("tea")));
    }

    [PeerFact]
    public async Task Logs_are_counted_by_day_and_action()
    {
        string log = Path.Combine(_folder.FullName, "dpkg.log");
        await File.WriteAllLinesAsync(log,
        [
            "2026-03-01 23:59:59 install tea:amd64 <none> 1.0",
            "2026-03-01 23:59:59 status installed tea:amd64 1.0",
            "2026-03-02 00:00:00 install milk:amd64 <none> 1.0",
            "2026-03-02 08:00:00 install sugar:all <none> 1.0",
            "2026-03-02 09:00:00 remove tea:amd64 1.0 <none>",
        ]);
        Assert.Equal(
            ["2026-03-01 install 1", "2026-03-02 install 2", "2026-03-02 remove 1"],
            (await RunAsync("logs", log)).Select(static line =>
                string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries))));
    }

    [PeerFact]
    public async Task Messages_are_shared_in_a_group_and_reach_every_group()
    {
        string[] lines = await RunAsync("messaging");
        string[] all = [.. Enumerable.Range(1, 12).Select(static number => $"order {number}").Order()];
        Assert.Equal(all, OrdersOf("billing"));
        Assert.Equal(all, OrdersOf("packer"));

        IEnumerable<string> OrdersOf(string receivers) => lines
            .Where(line => line.StartsWith(receivers))
            .SelectMany(static line => line.Split(" got ")[1].Split(", ", StringSplitOptions.RemoveEmptyEntries))
            .Order();
    }

    [PeerFact]
    public async Task A_burst_of_requests_is_served_bit_by_bit()
    {
        string[] lines = await RunAsync("peaks");
        Assert.Equal(6, lines.Length);
        Assert.StartsWith(" 2000 served,     0 wait", lines[^1]);
    }

    [PeerFact]
    public async Task Both_instances_answer_for_all_words()
    {
        string[] lines = await RunAsync("instances");
        Assert.Contains(lines, static line => line.StartsWith("be         2 2"));
        Assert.Equal(8, lines.Length);
        Assert.All(["first", "second"], which => Assert.Contains(lines, line => line.EndsWith(which)));
    }

    [PeerFact]
    public async Task Views_of_a_website_are_counted_until_the_user_has_seen_enough()
    {
        using Process example = Start("activity");
        try
        {
            string? counts = null;
            while (counts?.StartsWith("/ ") != true)
            {
                counts = await example.StandardOutput.ReadLineAsync().WaitAsync(Patience);
                Assert.NotNull(counts);
            }

            using Process stop = Process.Start("kill", [$"{example.Id}"]);
            await EndAsync(example, example.StandardOutput.ReadToEndAsync());
        }
        finally
        {
            example.Kill();
        }

        string page = await File.ReadAllTextAsync(Path.Combine(_folder.FullName, "activity.html"));
        Assert.Contains("</meter> / ", page);
        Assert.Contains("<svg ", page);
    }

    public void Dispose() => _folder.Delete(true);

    private async Task<string[]> RunAsync(string name, params string[] arguments)
    {
        using Process example = Start(name, arguments);
        return await EndAsync(example, example.StandardOutput.ReadToEndAsync());
    }

    private static async Task<string[]> EndAsync(Process example, Task<string> output)
    {
        Task<string> errors = example.StandardError.ReadToEndAsync();
        try
        {
            await example.WaitForExitAsync().WaitAsync(Patience);
        }
        finally
        {
            example.Kill();
        }

        Assert.True(example.ExitCode == 0, await errors + await output);
        return (await output).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private Process Start(string name, params string[] arguments)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "Barnabas.Examples.Streams.dll");
        ProcessStartInfo start = new("dotnet", [program, name, cluster.Address, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _folder.FullName,
        };
        return Process.Start(start)!;
    }
}
