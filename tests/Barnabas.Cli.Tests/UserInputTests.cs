using System.Text.Json;
using Barnabas.Client;

namespace Barnabas.Cli.Tests;

/// <summary>Mistyped, long and unprintable names, and the limits of commands, against a running node.</summary>
public sealed class UserInputTests(OwnNode node) : IClassFixture<OwnNode>
{
    [Theory]
    [InlineData("topics", "--create", "--topic", "LONG")]
    [InlineData("consumer-groups", "--describe", "--group", "LONG")]
    [InlineData("console-producer", "--topic", "LONG")]
    [InlineData("console-consumer", "--topic", "t", "--command-property", "client.id=LONG")]
    public void A_long_name_is_refused_with_the_limit(params string[] arguments)
    {
        ToolResult result = Run([.. arguments.Select(static word => word.Replace("LONG", new string('x', 40_000)))]);
        Assert.Equal(1, result.ExitCode);
        Assert.Matches(@"^Error: .* of 40000 bytes exceeds the protocol's limit of 32767\.\n$", result.Error);
    }

    [Fact]
    public void Too_many_partitions_are_refused_with_the_limit() => Assert.Contains(
        "The limit is 10000", Run("topics", "--create", "--topic", "many", "--partitions", "10001").Error);

    [Fact]
    public async Task A_mistyped_topic_is_named_and_the_other_rows_are_carried_out()
    {
        await CreateAsync("payments");
        string file = Write("""
            {"partitions": [
              {"topic": "paymnets", "partition": 0, "offset": 0}, {"topic": "payments", "partition": 0, "offset": 0}]}
            """);
        const string Error = "Error: Topic 'paymnets' does not exist. Did you mean 'payments'?\n";
        ToolResult result = Run("delete-records", "--offset-json-file", file);
        Assert.Equal((1, Error), (result.ExitCode, result.Error));
        Assert.Contains("partition: payments-0\tlow_watermark: 0", result.Output);
        Assert.Equal(Error, Run("transactions", "describe-producers", "--topic", "paymnets", "--partition", "0").Error);
    }

    [Fact]
    public async Task Unused_rows_are_named_and_group_ids_are_escaped_except_in_an_export()
    {
        const string Group = "a\e[2J\nb";
        const string Escaped = @"a\u001b[2J\nb";
        await CreateAsync("orders");
        string row = $"\"{Group}\",orders,0,0\n";
        string file = Write($"{row}other,orders,0,0\n");
        ToolResult reset =
            Run("consumer-groups", "--reset-offsets", "--execute", "--group", Group, "--from-file", file);
        Assert.Equal($"{file}: line 3 is not used: add --group 'other' to reset that group\n", reset.Error);
        Assert.Contains($"\n{Escaped} ", reset.Output);
        Assert.Equal($"{Escaped}\n", Run("consumer-groups", "--list").Output);
        ToolResult exported =
            Run("consumer-groups", "--reset-offsets", "--all-groups", "--all-topics", "--to-current", "--export");
        Assert.Equal(row, exported.Output);
        ToolResult deleted = Run("consumer-groups", "--delete", "--group", Group, "--group", $"{Group}2");
        Assert.Contains($"('{Escaped}')", deleted.Output);
        Assert.StartsWith($"Error: Group '{Escaped}2' ", deleted.Error);
    }

    [Fact]
    public async Task Transactional_ids_stay_text()
    {
        foreach (string id in (string[])["007", "t\e[31m\tx"])
        {
            await using KafkaProducer producer = new(
                new ProducerOptions { BootstrapServers = [BrokerAddress.Parse(node.Address)], TransactionalId = id });
            await producer.InitTransactionsAsync();
        }

        Assert.Contains("\nt\\u001b[31m\\tx", Run("transactions", "list").Output);
        using JsonDocument listed = JsonDocument.Parse(Run("transactions", "list", "--output", "json").Output);
        Assert.Contains(
            listed.RootElement.EnumerateArray(), static row => row.GetProperty("TransactionalId").ValueEquals("007"));
    }

    private async Task CreateAsync(string topic)
    {
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = [BrokerAddress.Parse(node.Address)] });
        Assert.Single(await admin.CreateTopicsAsync([new NewTopic(topic)])).ThrowIfFailed();
    }

    private string Write(string content)
    {
        string path = Path.Combine(node.Directory, Path.GetRandomFileName());
        File.WriteAllText(path, content);
        return path;
    }

    private ToolResult Run(params string[] arguments) =>
        OwnTool.Run("", [.. arguments, "--bootstrap-server", node.Address]);
}
