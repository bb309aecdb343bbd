namespace Barnabas.Registry.Tests;

public class IndexingTests
{
    private readonly MemoryRegistry _registry = new();
    private readonly List<string> _warnings = [];

    [Fact]
    public void A_request_that_needs_the_index_has_its_deadline()
    {
        Store(20, Numbered);
        _registry.Clock.Step = TimeSpan.FromSeconds(1);
        _registry.Refuses(50002, $"GET /schemas/guids/{Guid.Empty}");
        _registry.Refuses(50002, "POST /subjects/other/versions", Body(Numbered(7)));
        _registry.Clock.Step = TimeSpan.Zero;
        Assert.Equal("7", _registry.Register("other", Numbered(7)));
    }

    [Fact]
    public void A_slice_ends_after_a_slow_schema()
    {
        SchemaIndex index = Store(3, Numbered).Index;
        Assert.Equal(3, SlicesOf(index, TimeSpan.FromSeconds(1)));
        Assert.Empty(_warnings);
    }

    [Fact]
    public void A_schema_that_never_ends_in_time_is_identified_by_its_text()
    {
        SchemaIndex index = Store(1, static _ => $"{{'type':'int','doc':'{new string('x', 2000)}'}}").Index;
        Assert.Equal(4, SlicesOf(index, TimeSpan.FromSeconds(11)));
        Assert.Contains("version 1 of s1 takes too long", Assert.Single(_warnings));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_schema_is_found_when_its_indirect_reference_has_arrived(bool isIndexed)
    {
        const string ToMiddle = "'references':[{'name':'M','subject':'middle','version':1}],";
        RegistryState state = new();
        Replay("top", Body("[ 'null', 'M' ]", $"'id':1,{ToMiddle}"));
        Replay("middle", Body(
            "{'type':'record','name':'M','fields':[{'name':'l','type':'L'}]}",
            "'id':2,'references':[{'name':'L','subject':'late','version':1}],"));
        if (isIndexed)
        {
            SlicesOf(state.Index, TimeSpan.Zero);
        }

        Assert.Equal("40403", Post("top").Field("error_code"));

        Replay("late", Body("{'type':'fixed','name':'L','size':1}", "'id':3,"));
        Assert.Equal(("1", "1"), (Post("top").Field("id"), Post("other/versions").Field("id")));
        Replay("top", null);
        Assert.Equal("4", Post("other/versions").Field("id"));

        void Replay(string subject, string? value) => state.Replay(new RegistryRecord(
            Bytes($"{{'keytype':'SCHEMA','subject':'{subject}','version':1,'magic':1}}"),
            value is null ? null : Bytes(value)));

        RegistryResponse Post(string path) => RestApi.Decide(
            state, Request($"POST /subjects/{path}", Body("['null','M']", ToMiddle)), _registry.Clock).Response;
    }

    private RegistryState Store(int count, Func<int, string> schema)
    {
        for (int id = 1; id <= count; id++)
        {
            _registry.Append(
                $"{{'keytype':'SCHEMA','subject':'s{id}','version':1,'magic':1}}", Body(schema(id), $"'id':{id},"));
        }

        RegistryState state = new();
        _registry.Records.ForEach(record => state.Replay(record));
        return state;
    }

    private int SlicesOf(SchemaIndex index, TimeSpan step)
    {
        int slices = 0;
        for (; !index.IsComplete && slices < 100; slices++)
        {
            BackgroundIndexing.RunSlice(index, new SteppingClock { Step = step }, _warnings.Add);
        }

        return slices;
    }
}
