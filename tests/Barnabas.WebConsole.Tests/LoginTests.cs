using System.Text.Json.Nodes;
using Barnabas.Client.Testing;

namespace Barnabas.WebConsole.Tests;

/// <summary>A console in front of a node with TLS, SASL and ACLs.</summary>
public sealed class LoginTests(LoginTests.SecureNode node)
    : IClassFixture<LoginTests.SecureNode>, IAsyncLifetime, IAsyncDisposable
{
    private const string Scram = "SCRAM-SHA-256";

    private readonly SetTime _time = new();
    private Served _console = null!;

    public static object Acl(string principal, string operation, string topic = "open") => new
    {
        principal,
        operation,
        host = "*",
        resourceType = "Topic",
        resourceName = topic,
        patternType = "Literal",
        permission = "Allow",
    };

    public Task InitializeAsync()
    {
        _console = new(Served.OptionsFor(node.Cluster) with { Mechanisms = ["PLAIN", Scram], Time = _time });
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public async Task The_acls_of_a_user_decide_what_the_console_does()
    {
        using Browser admin = await AdminAsync();
        foreach (string name in new[] { "open", "listed", "secret" })
        {
            await admin.PostAsync("topics/create", new { name });
            await admin.PostAsync("records/produce", new { topic = name, value = name });
        }

        await admin.PostAsync("acls/create", Acl("User:alice", "Read"));
        await admin.PostAsync("acls/create", Acl("User:alice", "Describe", "listed"));
        await admin.PostAsync("users/set", new { name = "alice", mechanism = Scram, password = "wonder-land" });
        await admin.UntilAsync("users", static users => users.At("items.0.name") == "alice");
        await admin.UntilAsync("topics", static topics => topics.At("total") == "3");

        using Browser alice = await (await _console.OpenAsync()).LogInAsync("alice", "wonder-land", Scram);
        Assert.Equal(["listed", "open"], (await alice.GetAsync("topics"))["items"].Each("name"));
        JsonNode overview = await alice.GetAsync("cluster");
        Assert.Equal(("2", "false"), (overview.At("partitions"), overview.At("complete")));
        await admin.UntilAsync("cluster", static cluster => cluster.At("complete") == "true");
        Assert.Equal("open", (await alice.GetAsync("records?topic=open")).At("records.0.value.text"));
        foreach (string route in new[]
        {
            "records?topic=listed", "records/search?topic=listed", "records/export?topic=listed&format=csv",
            "record/raw?topic=listed&partition=0&offset=0", "records?topic=secret", "topic?name=secret", "acls",
            "users",
        })
        {
            Assert.Equal($"{route}: 403 forbidden", $"{route}: {await alice.ErrorAsync(route)}");
        }

        Assert.Equal("403 forbidden", await alice.ErrorAsync("records/produce", new { topic = "open", value = "a" }));
        var resend = new { topic = "open", to = "open", records = new[] { new { partition = 0, offset = 0 } } };
        Assert.Equal("403 forbidden", await alice.ErrorAsync("records/resend", resend));
        Assert.Equal("403 forbidden", await alice.ErrorAsync("topics/delete", new { name = "open", confirm = "open" }));
        Assert.Equal("403 forbidden", await alice.ErrorAsync("acls/create", Acl("User:alice", "All")));
        Assert.Contains("alice from 127.0.0.1: topics/delete open: failed: forbidden", _console.Log);
        Assert.DoesNotContain(_console.Log, static line => line.Contains("wonder-land", StringComparison.Ordinal));

        Assert.Equal(
            "400 invalid",
            await admin.ErrorAsync("acls/delete", new { acl = Acl("User:alice", "Any"), confirm = "User:alice" }));
        await admin.PostAsync("acls/delete", new { acl = Acl("User:alice", "Read"), confirm = "User:alice" });
        await alice.UntilAsync("topics", static topics => topics.At("total") == "1");
    }

    [Fact]
    public async Task The_cookie_is_hidden_from_scripts_and_ends_with_the_logout()
    {
        using Browser browser = await _console.OpenAsync();
        string before = browser.Token!;
        using HttpResponseMessage login =
            await browser.SendAsync("login", new { mechanism = "PLAIN", username = "admin", password = node.Password });
        string[] cookie = login.Headers.GetValues("Set-Cookie").First().Split("; ");
        Assert.Equal(["path=/", "samesite=strict", "httponly"], cookie[1..]);
        Assert.Equal("403 csrf", await browser.ErrorAsync("logout", new { }));

        browser.Token = JsonNode.Parse(await login.Content.ReadAsStringAsync()).At("csrfToken");
        Assert.NotEqual(before, browser.Token);
        using Browser copy = await _console.OpenAsync();
        Assert.Equal("200", await copy.ErrorAsync("quotas", null, ("Cookie", cookie[0])));
        await browser.PostAsync("logout", new { });
        Assert.Equal("401 unauthenticated", await copy.ErrorAsync("quotas", null, ("Cookie", cookie[0])));
    }

    [Fact]
    public async Task Failed_logins_are_limited()
    {
        using Browser browser = await _console.OpenAsync();
        var right = new { mechanism = "PLAIN", username = "admin", password = node.Password };
        string[] errors = await Task.WhenAll(Enumerable.Range(0, 8)
            .Select(_ => browser.ErrorAsync("login", right with { password = "wrong" })));
        Assert.Equal(
            [.. Enumerable.Repeat("401 login-failed", 5), .. Enumerable.Repeat("429 limit", 3)], errors.Order());
        Assert.Equal("429 limit", await browser.ErrorAsync("login", right));
        _time.Now += TimeSpan.FromMinutes(1);
        Assert.Equal("200", await browser.ErrorAsync("login", right));
    }

    [Fact]
    public async Task A_session_ends_when_it_is_idle_or_old()
    {
        using Browser idle = await AdminAsync();
        using Browser busy = await AdminAsync();
        for (DateTimeOffset end = _time.Now + SessionStore.AgeMax; _time.Now <= end; _time.Now += SessionStore.IdleMax)
        {
            Assert.Equal("true", (await busy.GetAsync("session")).At("authenticated"));
            Assert.True(_time.Now < end || await idle.ErrorAsync("cluster") == "401 unauthenticated");
        }

        Assert.Equal("401 unauthenticated", await busy.ErrorAsync("cluster"));
    }

    [Fact]
    public async Task One_session_too_many_ends_the_oldest_of_its_user()
    {
        using Browser first = await AdminAsync();
        for (int count = 1; count <= SessionStore.SessionsPerUserMax; count++)
        {
            Assert.Equal("true", (await first.GetAsync("session")).At("authenticated"));
            _time.Now += TimeSpan.FromSeconds(1);
            (await AdminAsync()).Dispose();
            _time.Now -= TimeSpan.FromSeconds(1);
        }

        Assert.Equal("false", (await first.GetAsync("session")).At("authenticated"));
    }

    private async Task<Browser> AdminAsync() => await (await _console.OpenAsync()).LogInAsync("admin", node.Password);

    public sealed class SecureNode : IAsyncLifetime
    {
        public EmbeddedCluster Cluster { get; private set; } = null!;

        public string Password => Cluster.ClientProperties["sasl.password"];

        public async Task InitializeAsync() =>
            Cluster = await EmbeddedCluster.StartAsync(new() { Nodes = 1, IsSecure = true });

        public async Task DisposeAsync() => await Cluster.DisposeAsync();
    }
}
