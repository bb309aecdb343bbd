using System.Text;

namespace Barnabas.Registry.Tests;

/// <summary>A record that cannot be read keeps its id, its version and its place in the topic.</summary>
public class MalformedRecordTests
{
    private const string Key = "{'keytype':'SCHEMA','subject':'a','version':1,'magic':1}";
    private const string CutOff = "{'subject':'a','version':1,'id':7,'schema':'";
    private const string Whole = "{'subject':'a','version':1,'id':7,'schema':'[]'}";

    private readonly MemoryRegistry _registry = new() { SkipsMalformed = true };

    [Theory]
    [InlineData(Key, CutOff)]
    [InlineData(Key, "\uFEFF" + Whole)]
    [InlineData(Key, "{'id':7.0,'schema':'[]'}")]
    [InlineData(Key, "{'id' : 0.7e1}")]
    [InlineData(Key, "{'id':'7','schema':'\\")]
    [InlineData(Key, "{'id':3,'id':7}")]
    [InlineData(Key, "{'schema':x,'id':7}")]
    [InlineData(Key, @"{'metadata':{'id':99},'schema':'\'id\':98\ud83d','id':7}")]
    [InlineData("\uFEFF" + Key, Whole)]
    [InlineData("{'keytype':'SCHEMA','subject':'a'}", Whole)]
    [InlineData(@"{'keytype':'SCHEMA','subject':'\u0061','version':1.0}", "{'id':7}")]
    [InlineData("{'subject':'a','version':1}", Whole)]
    [InlineData("{'keytype':'SCH", Whole)]
    [InlineData("", Whole)]
    public void Its_id_and_version_are_not_given_out(string key, string value)
    {
        _registry.Append(key, value);
        RegistryResponse response = _registry.Call("POST /subjects/a/versions", Body("'int'"));
        Assert.Equal(("8", "2"), (response.Field("id"), response.Field("version")));
    }

    [Theory]
    [InlineData("order-1", "{'id':2147483647}")]
    [InlineData("{'id':1}", "{'id':7,'subject':'a'}")]
    public void A_stray_record_of_an_application_reserves_nothing(string key, string value)
    {
        _registry.Append(key, value);
        Assert.Equal("1", _registry.Register("a", "'int'"));
    }

    [Fact]
    public void Its_id_is_reserved_in_its_own_context()
    {
        _registry.Append(@"{'keytype':'SCHEMA','subject':':.c:a\ud83d','version':1}", Whole);
        _registry.Records.Add(new(
            Bytes("{'keytype':'SCHEMA','subject':':.d:a','version':1}"), Encoding.Unicode.GetBytes("{\"id\":4}")));
        Assert.Equal(["8", "5", "1"], ((string[])[":.c:b", ":.d:b", "b"]).Select(s => _registry.Register(s, "'int'")));
    }

    [Theory]
    [InlineData("a", "'id':8,'version':1,")]
    [InlineData("b", "'id':7,")]
    public void An_import_takes_neither(string subject, string numbers)
    {
        _registry.Append("{'keytype':'SCHEMA','subject':'a','version':1,'magic':0}", CutOff);
        _registry.Ok("PUT /mode", "{'mode':'IMPORT'}");
        Assert.Contains(
            "malformed record", _registry.Refuses(42205, $"POST /subjects/{subject}/versions", Body("[]", numbers)));
        Assert.Equal("9", _registry.Register(subject, "[]", "'id':9,"));
    }

    [Theory]
    [InlineData("CONFIG", "PUT /config/a", "{'compatibility':'NONE'}")]
    [InlineData("MODE", "PUT /mode/a", "{'mode':'READONLY'}")]
    [InlineData("DELETE_SUBJECT", "DELETE /subjects/a", "")]
    public void No_change_writes_its_key_before_it_is_removed(string type, string line, string body)
    {
        string key = $"{{'keytype':'{type}','subject':'a','magic':0}}";
        _registry.Append(key, "{'id':7,");
        Assert.Equal("1", _registry.Register("a", "'int'"));
        Assert.Contains("tombstone", _registry.Refuses(42205, line, body));
        _registry.Records.Add(new(Bytes(key), null));
        _registry.Ok(line, body);
    }

    [Theory]
    [InlineData("DELETE /subjects/a/versions/1", Key, Whole)]
    [InlineData("DELETE /subjects/a", "{'keytype':'CONFIG','subject':'a','magic':0}", "{}")]
    [InlineData("DELETE /mode/a", "{'keytype':'MODE','subject':'a','magic':0}", "{}")]
    public void The_deletion_of_an_earlier_record_waits_for_the_repair(string line, string key, string value)
    {
        RegistryState state = new();
        state.Replay(new(Bytes(Key), Bytes(Whole)));
        state.Replay(new(Bytes(key), Bytes(value)));
        Assert.Throws<RegistryException>(() => state.Replay(new(Bytes(key), Bytes("{"))));
        Assert.Equal(422, RestApi.Decide(state, Request(line), _registry.Clock).Response.Status);
        state.Replay(new(Bytes(key), Bytes(value)));
        Assert.Equal(200, RestApi.Decide(state, Request(line), _registry.Clock).Response.Status);
    }

    [Fact]
    public void A_tombstone_removes_a_malformed_key_and_frees_only_the_version()
    {
        RegistryState state = new();
        Assert.Throws<RegistryException>(() => state.Replay(new(Bytes("?"), Bytes(Whole))));
        state.Replay(new(Bytes("?"), null));
        RegistryResponse response =
            RestApi.Decide(state, Request("POST /subjects/a/versions", Body("'int'")), _registry.Clock).Response;
        Assert.Equal(("8", "1"), (response.Field("id"), response.Field("version")));
    }
}
