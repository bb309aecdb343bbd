using System.Net;
using System.Text;
using Barnabas.Client;

namespace Barnabas.WebConsole.Tests;

/// <summary>What the console refuses before it asks a broker.</summary>
public sealed class GuardTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly ConsoleOptions Options = new()
    {
        Cluster = static () => new ClientOptions { BootstrapServers = ClosedPort.Address },
        AllowedHosts = ["console.test"],
    };

    private readonly Served _console = new(Options);

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Theory]
    [InlineData("127.0.0.1", "", "403 forbidden")]
    [InlineData("127.0.0.1", "127.0.0.2", "403 forbidden")]
    [InlineData("127.0.0.2", "127.0.0.2", "403 forbidden")]
    [InlineData("127.0.0.2", "127.0.0.3", "200")]
    public async Task A_banned_browser_or_proxy_is_refused(string banned, string forwarded, string expected)
    {
        await using Served console = new(Options with { IsBanned = IPAddress.Parse(banned).Equals });
        using Browser browser = new(console.Address);
        Assert.Equal(expected, await browser.ErrorAsync("session", null, ("X-Forwarded-For", forwarded)));
    }

    [Theory]
    [InlineData("localhost:1", true)]
    [InlineData("[::1]:1", true)]
    [InlineData("CONSOLE.test", true)]
    [InlineData("other.test", false)]
    [InlineData("localhost.other.test", false)]
    [InlineData("127.0.0.1.other.test", false)]
    public async Task Only_known_host_names_are_served(string host, bool isServed)
    {
        using Browser browser = await _console.OpenAsync();
        Assert.Equal(isServed ? "200" : "403 forbidden", await browser.ErrorAsync("session", null, ("Host", host)));
        browser.Http.DefaultRequestHeaders.Host = host;
        Assert.Equal(isServed, (await browser.Http.GetAsync("/")).IsSuccessStatusCode);
    }

    [Theory]
    [InlineData("Origin", "http://other.test")]
    [InlineData("Origin", "http://127.0.0.1:1")]
    [InlineData("Origin", "http://console.test")]
    [InlineData("Origin", "null")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    [InlineData("Sec-Fetch-Site", "same-site")]
    public async Task Other_sites_can_neither_read_nor_change(string header, string value)
    {
        using Browser browser = await _console.OpenAsync();
        Assert.Equal("403 forbidden", await browser.ErrorAsync("session", null, (header, value)));
        Assert.Equal("403 forbidden", await browser.ErrorAsync("topics/create", new { name = "a" }, (header, value)));
    }

    [Fact]
    public async Task The_own_origin_is_accepted_also_behind_a_proxy()
    {
        using Browser browser = await _console.OpenAsync();
        Assert.Equal(
            "200", await browser.ErrorAsync("session", null, ("Origin", $"http://{_console.Address.Authority}")));
        Assert.Equal("200", await browser.ErrorAsync(
            "session", null, ("Origin", "https://console.test"), ("Sec-Fetch-Site", "same-origin")));
        // The proxy has not passed on the port.
        Assert.Equal("200", await browser.ErrorAsync(
            "session", null, ("Origin", "https://127.0.0.1:8443"), ("Sec-Fetch-Site", "same-origin")));
    }

    [Fact]
    public async Task Every_change_needs_the_token_and_a_post()
    {
        using Browser browser = await _console.OpenAsync();
        foreach (Route route in _console.Application.ApiRoutes.Where(static route => route.IsChange))
        {
            browser.Token = null;
            Assert.Equal("403 csrf", await browser.ErrorAsync(route.Path, new { }));
            browser.Token = UserSession.NewSecret();
            Assert.Equal("403 csrf", await browser.ErrorAsync(route.Path, new { }));
            Assert.Equal("404 not-found", await browser.ErrorAsync(route.Path));
        }
    }

    [Fact]
    public async Task Every_route_needs_the_login()
    {
        await using Served console = new(Options with { Mechanisms = ["PLAIN"] });
        using Browser browser = await console.OpenAsync();
        foreach (Route route in console.Application.ApiRoutes)
        {
            Assert.Equal("401 unauthenticated", await browser.ErrorAsync(route.Path, route.IsChange ? new { } : null));
        }
    }

    [Theory]
    [InlineData("topics/delete")]
    [InlineData("topics/empty")]
    [InlineData("groups/delete")]
    [InlineData("groups/set-offsets")]
    [InlineData("transactions/abort")]
    [InlineData("users/delete")]
    [InlineData("acls/delete")]
    public async Task What_cannot_be_undone_needs_the_name(string route)
    {
        using Browser browser = await _console.OpenAsync();
        foreach (string? confirm in new[] { null, "", "Orders" })
        {
            Assert.Equal("400 confirmation", await browser.ErrorAsync(
                route, new { name = "orders", id = "orders", acl = LoginTests.Acl("User:a", "Read"), confirm }));
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("{\"name\":")]
    [InlineData("{\"name\":[]}")]
    [InlineData("{\"name\":\"\\ud800\"}")]
    [InlineData("{\"name\":\"a\",\"partitions\":1e99}")]
    [InlineData("{\"name\":\"a\",\"configs\":3}")]
    public async Task A_bad_body_is_refused(string body)
    {
        using Browser browser = await _console.OpenAsync();
        Assert.Equal("400 invalid", await browser.ErrorAsync("topics/create", body));
    }

    [Fact]
    public async Task A_password_from_another_machine_needs_tls_or_permission()
    {
        // Only the label of the connection changes; it stays on loopback.
        await using Served console = new(
            Options with { Mechanisms = ["PLAIN"] },
            static context => context.Connection.RemoteIpAddress = IPAddress.Parse("192.0.2.1"));
        using Browser browser = await console.OpenAsync();
        Assert.Contains("unencrypted", (await browser.GetAsync("session")).At("loginRefused"));
        Assert.Equal(
            "403 forbidden",
            await browser.ErrorAsync("login", new { mechanism = "PLAIN", username = "a", password = "b" }));

        await using Served allowed = new(
            Options with { Mechanisms = ["PLAIN"], AllowsPlainHttp = true },
            static context => context.Connection.RemoteIpAddress = IPAddress.Parse("192.0.2.1"));
        using Browser other = await allowed.OpenAsync();
        Assert.Null((await other.GetAsync("session")).At("loginRefused"));
    }

    [Theory]
    [InlineData("Forwarded", "for=192.0.2.1")]
    [InlineData("X-Forwarded-For", "192.0.2.1")]
    [InlineData("Via", "1.1 proxy")]
    public async Task A_request_through_a_proxy_is_not_local(string header, string value)
    {
        await using Served local = new(Options with { IsLocalOnly = true });
        using Browser browser = await local.OpenAsync();
        Assert.Equal("403 forbidden", await browser.ErrorAsync("session", null, (header, value)));

        await using Served secured = new(Options with { Mechanisms = ["PLAIN"] });
        using Browser other = await secured.OpenAsync();
        Assert.Equal("403 forbidden", await other.ErrorAsync("login", new { }, (header, value)));
        Assert.Equal(
            "400 invalid", await other.ErrorAsync("login", new { }, (header, value), ("X-Forwarded-Proto", "https")));
    }

    [Fact]
    public async Task Pages_come_with_a_policy_and_are_revalidated()
    {
        using Browser browser = await _console.OpenAsync();
        using HttpResponseMessage page = await browser.Http.GetAsync("/");
        Assert.Contains("<html", await page.Content.ReadAsStringAsync());
        Assert.StartsWith(
            "default-src 'none'; script-src 'self';", page.Headers.GetValues("Content-Security-Policy").Single());
        browser.Http.DefaultRequestHeaders.IfNoneMatch.Add(page.Headers.ETag!);
        Assert.Equal(HttpStatusCode.NotModified, (await browser.Http.GetAsync("/")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await browser.Http.GetAsync("/other")).StatusCode);
    }

    [Theory]
    [InlineData("=1+1", "\"'=1+1\"")]
    [InlineData(" @a", "\"' @a\"")]
    [InlineData("-2+3", "\"'-2+3\"")]
    [InlineData("\tx", "\"'\tx\"")]
    [InlineData("a\",=b", "\"a\"\",=b\"")]
    [InlineData(-2L, "-2")]
    public void A_cell_is_never_a_formula(object cell, string expected)
    {
        System.Buffers.ArrayBufferWriter<byte> row = new();
        Download.WriteRow(row, cell);
        Assert.Equal($"{expected}\r\n", Encoding.UTF8.GetString(row.WrittenSpan));
    }
}
