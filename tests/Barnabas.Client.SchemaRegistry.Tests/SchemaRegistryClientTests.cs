using System.Net;

namespace Barnabas.Client.SchemaRegistry.Tests;

public sealed class SchemaRegistryClientTests : IDisposable
{
    private const string First = """{"type":"record","name":"A","fields":[{"name":"x","type":"int"}]}""";
    private const string Second =
        """{"type":"record","name":"A","fields":[{"name":"x","type":"int"},{"name":"y","type":"int"}]}""";

    private readonly RegistryServer _server = new();

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task Subjects_have_versions_and_a_rule_for_new_ones()
    {
        using SchemaRegistryClient registry = new(_server.Url);
        int id = await registry.RegisterAsync("a/b", new Schema(SchemaType.Avro, First));
        Assert.Equal(new Schema(SchemaType.Avro, First).Text, (await registry.GetAsync(id)).Text);
        Assert.Equal(["a/b"], await registry.ListSubjectsAsync());
        Assert.Equal([1], await registry.ListVersionsAsync("a/b"));
        Assert.Equal("BACKWARD", await registry.GetCompatibilityAsync("a/b"));
        await registry.SetCompatibilityAsync("FULL", "a/b");
        Assert.False(await registry.IsCompatibleAsync("a/b", new Schema(SchemaType.Avro, Second)));
        SchemaRegistryException refused = await Assert.ThrowsAsync<SchemaRegistryException>(
            () => registry.RegisterAsync("a/b", new Schema(SchemaType.Avro, Second)));
        Assert.Equal(HttpStatusCode.Conflict, refused.Status);
        Assert.Equal([1], await registry.DeleteSubjectAsync("a/b"));
        Assert.Empty(await registry.ListSubjectsAsync());
    }

    [Fact]
    public async Task The_next_registry_is_asked_when_one_is_gone_or_out_of_order()
    {
        using RegistryServer broken = new() { Broken = HttpStatusCode.InternalServerError };
        using SchemaRegistryClient registry = new(new SchemaRegistryOptions
        {
            Urls = [new Uri($"http://{ClosedPort.Address}"), new Uri(broken.Url), new Uri(_server.Url)],
        });
        Assert.Equal(1, await registry.RegisterAsync("a", new Schema(SchemaType.Avro, First)));
        Assert.Single(broken.Requests);
    }

    [Fact]
    public async Task A_failed_request_is_made_again_and_a_successful_one_is_not()
    {
        using SchemaRegistryClient registry =
            new(new SchemaRegistryOptions { Urls = [new Uri(_server.Url)], RetriesMax = 0 });
        _server.Broken = HttpStatusCode.ServiceUnavailable;
        await Assert.ThrowsAsync<SchemaRegistryException>(
            () => registry.RegisterAsync("a", new Schema(SchemaType.Avro, First)));
        _server.Broken = null;
        await registry.RegisterAsync("a", new Schema(SchemaType.Avro, First));
        await registry.RegisterAsync("a", new Schema(SchemaType.Avro, First));
        Assert.Equal(2, _server.Requests.Count);
    }

    [Fact]
    public async Task Requests_carry_the_password()
    {
        _server.Authorization = "Basic YWxpY2U6c2VjcmV0";
        using SchemaRegistryClient anybody = new(_server.Url);
        await Assert.ThrowsAsync<SchemaRegistryException>(() => anybody.ListSubjectsAsync());
        using SchemaRegistryClient alice = new(new SchemaRegistryOptions
        {
            Urls = [new Uri(_server.Url)],
            Authorization = SchemaRegistryOptions.Basic("alice", "secret"),
        });
        Assert.Empty(await alice.ListSubjectsAsync());
    }
}
