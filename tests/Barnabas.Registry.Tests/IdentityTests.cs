namespace Barnabas.Registry.Tests;

/// <summary>Neither an id nor a GUID stands for two schemas.</summary>
public class IdentityTests
{
    private const string Both = "{'type':'string','x':1}";
    private const string Json = "'schemaType':'JSON',";

    private readonly MemoryRegistry _registry = new();

    [Fact]
    public void A_text_that_is_valid_in_two_formats_gets_two_GUIDs()
    {
        string avro = _registry.Register("a", Both);
        string json = _registry.Register("b", Both, Json);

        Assert.Equal(("1", "2"), (avro, json));
        Assert.NotEqual(GuidOf(avro), GuidOf(json));

        string GuidOf(string id) => _registry.Call($"GET /schemas/ids/{id}").Field("guid");
    }

    [Fact]
    public void One_object_as_metadata_and_as_rules_gives_two_GUIDs_also_after_a_deletion()
    {
        string first = Post("a", "'metadata':{'a':'b'},").Field("guid");
        _registry.Ok("DELETE /subjects/a");
        _registry.Ok("DELETE /subjects/a?permanent=true");
        Assert.NotEqual(first, Post("a", "'ruleSet':{'a':'b'},").Field("guid"));
    }

    [Fact]
    public void A_new_schema_avoids_the_GUID_of_a_foreign_one()
    {
        AppendForeign("j", Body(Both, $"{Json}'id':7,"));
        string guid = Post("a").Field("guid");
        Assert.Equal("AVRO", _registry.Call($"GET /schemas/guids/{guid}").Field("schemaType"));
        Assert.Equal(guid, Post(":.c:a").Field("guid"));
    }

    [Fact]
    public void An_import_does_not_take_the_GUID_of_another_schema()
    {
        string avro = Post("a").Field("guid");
        _registry.Ok("PUT /mode/:.__GLOBAL:", "{'mode':'IMPORT'}");
        string claim = $"'id':7,'guid':'{avro}',";
        Assert.All(["j", ":.c:j"], subject => Assert.Contains(
            "GUID", _registry.Refuses(42205, $"POST /subjects/{subject}/versions", Body(Both, Json + claim))));
        Assert.Equal(avro, Post(":.c:a", claim).Field("guid"));

        string json = Post("j", $"{Json}'id':8,").Field("guid");
        Assert.Equal("JSON", _registry.Call($"GET /schemas/guids/{json}").Field("schemaType"));
    }

    [Fact]
    public void An_import_keeps_the_GUID_of_a_soft_deleted_version()
    {
        string guid = Post("j", Json).Field("guid");
        _registry.Ok("DELETE /subjects/j");
        _registry.Ok("PUT /mode", "{'mode':'IMPORT'}");
        Assert.Equal(guid, Post("j", $"{Json}'id':1,'version':1,").Field("guid"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_import_with_another_GUID_for_a_version_is_refused(bool isDeleted)
    {
        string guid = Post("a").Field("guid");
        if (isDeleted)
        {
            _registry.Ok("DELETE /subjects/a");
        }

        _registry.Ok("PUT /mode?force=true", "{'mode':'IMPORT'}");
        string other = Body(Both, $"'id':1,'version':1,'guid':'{Guid.AllBitsSet}',");
        Assert.Contains(guid, _registry.Refuses(42205, "POST /subjects/a/versions", other));
        Assert.Equal(guid, Post("a", $"'id':1,'version':1,'guid':'{guid}',").Field("guid"));
    }

    [Theory]
    [InlineData("READONLY")]
    [InlineData("READWRITE")]
    public void An_import_with_another_GUID_is_refused_if_the_subject_has_its_own_mode(string mode)
    {
        string guid = Post("a").Field("guid");
        _registry.Ok("PUT /mode/a", $"{{'mode':'{mode}'}}");
        _registry.Ok("PUT /mode?force=true", "{'mode':'IMPORT'}");
        string other = Body(Both, $"'id':1,'version':1,'guid':'{Guid.AllBitsSet}',");
        Assert.Contains(guid, _registry.Refuses(42205, "POST /subjects/a/versions", other));
        Assert.Equal(guid, Post("a", $"'id':1,'version':1,'guid':'{guid}',").Field("guid"));
    }

    [Fact]
    public void An_import_with_a_malformed_GUID_is_refused()
    {
        _registry.Ok("PUT /mode", "{'mode':'IMPORT'}");
        Assert.Contains("UUID", _registry.Refuses(400, "POST /subjects/a/versions", Body(Both, "'id':1,'guid':'x',")));
    }

    [Fact]
    public void A_duplicate_id_keeps_its_meaning_in_each_subject()
    {
        AppendForeign("a", Body(Numbered(1), "'id':7,"));
        AppendForeign("b", Body(Numbered(2), "'id':7,"));
        _registry.Ok("PUT /mode/a?force=true", "{'mode':'IMPORT'}");
        _registry.Refuses(42205, "POST /subjects/a/versions", Body(Numbered(2), "'id':7,'version':1,"));
        _registry.Ok("DELETE /mode/a");
        Assert.Equal(("7", "8"), (_registry.Register("c", Numbered(2)), _registry.Register("a", Numbered(2))));
        Assert.Equal(Numbered(1), _registry.Call("GET /schemas/ids/7?subject=a").Field("schema"));
    }

    [Fact]
    public void A_soft_deletion_does_not_change_the_format_of_a_duplicate_id()
    {
        AppendForeign("a", Body(Both, "'id':7,"));
        AppendForeign("j", Body(Both, $"{Json}'id':7,"));
        _registry.Ok("DELETE /subjects/a/versions/1");
        Assert.Equal("JSON", _registry.Call("GET /schemas/ids/7").Field("schemaType"));
    }

    private RegistryResponse Post(string subject, string more = "")
    {
        RegistryResponse response = _registry.Call($"POST /subjects/{subject}/versions", Body(Both, more));
        Assert.True(response.Status == 200, response.Text());
        return response;
    }

    private void AppendForeign(string subject, string value) =>
        _registry.Append($"{{'keytype':'SCHEMA','subject':'{subject}','version':1,'magic':1}}", value);
}
